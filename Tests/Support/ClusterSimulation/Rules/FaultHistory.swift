internal import MetricsModel

/// Records when each part of a rules simulation was faulty, so that the checks know which deviations to allow.
///
/// Times are milliseconds since the Unix epoch.
///
/// Sendable because only the thread of the simulation uses it; see ``Simulator``.
final class FaultHistory: @unchecked Sendable {
    enum Part: Hashable {
        case database
        /// Too many ingesters or distributors are down for a write, or senders are still catching up after that.
        case ingesters
        /// The database is down, and an ingester or querier has started too recently to serve queries from memory
        /// alone.
        case memory
        /// Some groups may have no querier, or two.
        case queriers
        case sender(TenantID)
        case receiver(SimulatedReceivers.Route)
    }

    private let simulator: Simulator
    private let start: Int64
    private var outages: [Part: [ClosedRange<Int64>]] = [:]
    /// When processes were killed, paused or cut from the database, and until when.
    private var disturbances: [(process: SimulatedProcess, time: ClosedRange<Int64>)] = []

    init(_ simulator: Simulator) {
        self.simulator = simulator
        start = simulator.wallClock
    }

    /// Call it every second while a part does not work.
    ///
    /// - Parameter since: An earlier time that the fault also affects.
    func note(_ part: Part, since: Int64? = nil) {
        let now = simulator.wallClock
        var begin = min(since ?? now, now - 1000)
        if let last = outages[part]?.last, last.upperBound >= begin {
            begin = min(begin, last.lowerBound)
            outages[part]?.removeLast()
        }
        outages[part, default: []].append(begin...now + 1000)
    }

    func had(_ part: Part, in time: ClosedRange<Int64>) -> Bool {
        outages[part]?.contains { $0.overlaps(time) } ?? false
    }

    func note(disturbed process: SimulatedProcess, for duration: Duration) {
        let now = simulator.wallClock
        disturbances.append((process, now...now + duration.microseconds / 1000))
    }

    /// Whether a querier may have been disturbed before it stored the rule state that it had at `time`.
    func mayHaveLost(_ process: SimulatedProcess, workOf time: Int64) -> Bool {
        // A querier normally stores a group's state within seconds. But it has to wait until ingesters have accepted
        // the results of all rules of the group, and until the database answers. So outages of either extend `end`.
        var end = time + 10_000
        let delays = outages[.database, default: []] + outages[.ingesters, default: []]
        for outage in delays.sorted(by: { $0.lowerBound < $1.lowerBound })
        where outage.overlaps(time - 10_000...end) {
            end = max(end, outage.upperBound + 15_000)
        }
        return wasDisturbed(process, in: time - 10_000...end)
    }

    func wasDisturbed(_ process: SimulatedProcess, in time: ClosedRange<Int64>) -> Bool {
        disturbances.contains { $0.process === process && $0.time.overlaps(time) }
    }

    /// A time as the trace has it.
    func text(_ time: Int64) -> String { "\((time - start) / 1000) s" }
}
