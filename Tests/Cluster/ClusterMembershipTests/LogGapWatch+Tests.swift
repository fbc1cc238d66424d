import ClusterInterface
import ClusterMembership

extension LogGapWatch {
    /// The watch of the ingester `a`, in a cluster that loses no samples.
    static func forTests(clock: any ProcessClock, isLogComplete: Bool = true) -> LogGapWatch {
        LogGapWatch(
            instance: "a",
            logID: "1",
            isLogComplete: isLogComplete,
            logStamp: { 0 },
            settings: MembershipSettings(),
            writeTimeout: .seconds(5),
            limits: LimitsTable(),
            losses: NoLosses(),
            clock: clock,
            onEvent: { _ in }
        )
    }

    private struct NoLosses: DataLossStore {
        func record(_ loss: DataLoss) async throws { throw StoreError.unavailable("not expected") }

        func unacknowledgedLosses() async throws -> [DataLoss] { [] }
    }
}
