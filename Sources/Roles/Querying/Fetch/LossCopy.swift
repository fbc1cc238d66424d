public import ClusterInterface
public import MetricsModel
internal import PromQL
internal import Synchronization

/// The latest copy of the data losses that no operator has acknowledged, from which queries get their warnings.
public final class LossCopy: Sendable {
    private struct State {
        var losses: [DataLoss] = []
        /// The uptime in milliseconds at which the last successful read of the losses began; nil if there was none.
        var readAt: Int64?
        var revision = 0
        var lastDeparture = Int64.min
    }

    private let store: any DataLossStore
    private let maximumAge: Int64
    /// See `StoreFollower.revision`.
    let revision: @Sendable () -> Int
    private let lastDeparture: @Sendable () -> Int64
    private let doubt: @Sendable () -> String?
    private let uptime: @Sendable () -> Int64
    private let state = Mutex(State())

    /// The maximum number of losses that the warnings of one response list individually.
    static let maximumWarnings = 10

    /// - Parameters:
    ///   - maximumAge: The age of the copy in milliseconds beyond which a query reads the losses from the store again.
    ///   - revision: Returns a number whose change also makes a query read the losses again; see
    ///     `StoreFollower.revision`.
    ///   - uptime: Returns the time of a monotonic clock, in milliseconds.
    public convenience init(
        store: any DataLossStore,
        maximumAge: Int64,
        revision: @escaping @Sendable () -> Int,
        uptime: @escaping @Sendable () -> Int64
    ) {
        self.init(
            store: store,
            maximumAge: maximumAge,
            revision: revision,
            doubt: { nil },
            uptime: uptime
        )
    }

    /// - Parameters:
    ///   - lastDeparture: Returns `ReadSet.knownSince`. When this value changes, the next query reads the losses again,
    ///     because a dead ingester's loss is recorded only a moment before the ingester is removed from the ring.
    ///   - doubt: The reason why losses may have gone unnoticed; see `StoreFollower.warning`.
    package init(
        store: any DataLossStore,
        maximumAge: Int64,
        revision: @escaping @Sendable () -> Int,
        lastDeparture: @escaping @Sendable () -> Int64 = { .min },
        doubt: @escaping @Sendable () -> String?,
        uptime: @escaping @Sendable () -> Int64
    ) {
        self.store = store
        self.maximumAge = maximumAge
        self.revision = revision
        self.lastDeparture = lastDeparture
        self.doubt = doubt
        self.uptime = uptime
    }

    /// The losses as they were last read, sorted by number.
    public var losses: [DataLoss] { state.withLock { $0.losses } }

    /// Reads the losses again; if that fails, the copy stays as it is.
    public func refresh() async throws {
        let (began, revision, lastDeparture) = (uptime(), revision(), lastDeparture())
        var losses = try await store.unacknowledgedLosses()
        let gone = Set(self.losses).subtracting(losses)
        if !gone.isEmpty {
            // If losses have vanished from the store, record them again, because the database may have reverted to an
            // earlier state. If a loss vanished because it was acknowledged, this changes nothing. Skip
            // `.objectsUnknown`: a recovery from the bucket removes that loss, and a sweep records it again if it still
            // applies.
            for loss in self.losses where gone.contains(loss) && loss.cause != .objectsUnknown {
                try await store.record(loss)
            }
            losses = try await store.unacknowledgedLosses()
        }
        state.withLock { [losses] state in
            if began >= state.readAt ?? .min {
                state = State(
                    losses: losses,
                    readAt: began,
                    revision: revision,
                    lastDeparture: lastDeparture
                )
            }
        }
    }

    /// The warnings for an answer that has read these time ranges.
    ///
    /// Call it after the answer was fetched. Before a process discards samples, it records the loss and waits until
    /// this copy has expired. Failovers and removals from the ring do not wait, so they make the next query read the
    /// losses again.
    public func warnings(for tenants: [TenantID], in ranges: [TimeRange]) async -> [String] {
        await warnings(for: tenants, in: ranges, isWithoutStore: false)
    }

    /// - Parameter isWithoutStore: Whether the answer already warns that the store is unavailable, so that it needs no
    ///   second warning if the losses cannot be read.
    func warnings(
        for tenants: [TenantID],
        in ranges: [TimeRange],
        isWithoutStore: Bool
    ) async -> [String] {
        let known = state.withLock { $0 }
        var failure: [String] = []
        let isOld = known.readAt.map { uptime() - $0 > maximumAge } ?? true
        if isOld || known.revision != revision() || known.lastDeparture != lastDeparture() {
            do { try await refresh() } catch {
                let cause = (error as? StoreError)?.refusal ?? "\(error)"
                if !isWithoutStore { failure.append(LossWarning.unreadable.text(cause)) }
            }
        }
        if let doubt = doubt() { failure.append(LossWarning.unchecked.text(doubt)) }
        let found = losses.compactMap { $0.warning(for: tenants, in: ranges) }
        let rest = found.count - Self.maximumWarnings
        let more =
            rest > 0 ? [LossWarning.recorded.text("\(rest) more losses touch this query")] : []
        return Array(found.prefix(Self.maximumWarnings)) + more + failure
    }
}

extension DataLoss {
    /// What is lost and why, without a full stop.
    public var sentence: String {
        "samples of \(tenant.map { "tenant \"\($0.name)\"" } ?? "any tenant") from "
            + "\(CalendarDate.text(milliseconds: range.start)) to "
            + "\(CalendarDate.text(milliseconds: range.end)) may be missing"
            + (cause == .objectsUnknown ? " or shown although deleted" : "")
            + ", because \(cause.text)"
    }

    /// The warning for an answer that has read these time ranges; nil if this loss cannot affect the answer.
    fileprivate func warning(for tenants: [TenantID], in ranges: [TimeRange]) -> String? {
        if ranges.contains(where: { affectsLateSamples(in: $0) }) {
            return LossWarning.recorded.text(
                "\(sentence); older samples that arrived late in that time may be missing too",
                number: "\(number)"
            )
        }
        let isAffected = tenants.contains { tenant in ranges.contains { affects(tenant, in: $0) } }
        return isAffected ? LossWarning.recorded.text(sentence, number: "\(number)") : nil
    }
}
