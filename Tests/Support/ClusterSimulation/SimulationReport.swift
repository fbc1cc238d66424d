/// The result of one run.
public struct SimulationReport: Sendable {
    public var seed: UInt64
    /// The checks that failed.
    public var failures: [String] = []
    /// The last lines of the trace, or all of them.
    public var trace: [String] = []
    /// A hash of everything that happened.
    public var traceHash: UInt64 = 0
    public var figures = SimulationFigures()
    /// The cluster and the faults of the run, as text.
    public var scene = ""
    /// The variables of `make simulate` that repeat the run, each after a space.
    var variables = ""

    public init(seed: UInt64) { self.seed = seed }

    public var isGood: Bool { failures.isEmpty }

    /// What failed, what happened before, and how to repeat the run.
    public var text: String {
        var lines = ["seed \(seed) failed: \(scene)"]
        lines += failures.map { "  " + $0 }
        lines.append("What happened last (seconds of virtual time):")
        lines += trace.map { "  " + $0 }
        lines.append(
            "To see everything that happened: make simulate SEED=\(seed)\(variables)"
        )
        return lines.joined(separator: "\n")
    }
}

/// How much happened in a run.
public struct SimulationFigures: Sendable, Equatable {
    public var writesAcknowledged = 0
    public var writesFailed = 0
    public var samplesAcknowledged = 0
    public var queriesAnswered = 0
    public var queriesFailed = 0
    /// Parts of queries that another querier computed.
    public var partsDelivered = 0
    public var deletions = 0
    public var crashes = 0
    public var faults = 0
    public var blocksStored = 0
    public var merges = 0
    /// Into the bucket, or back.
    public var blocksMoved = 0
    public var steps = 0
    /// How often each check applied.
    package var checks: [Check: Int] = [:]

    public init() {}

    public mutating func add(_ other: SimulationFigures) {
        writesAcknowledged += other.writesAcknowledged
        writesFailed += other.writesFailed
        samplesAcknowledged += other.samplesAcknowledged
        queriesAnswered += other.queriesAnswered
        queriesFailed += other.queriesFailed
        partsDelivered += other.partsDelivered
        deletions += other.deletions
        crashes += other.crashes
        faults += other.faults
        blocksStored += other.blocksStored
        merges += other.merges
        blocksMoved += other.blocksMoved
        steps += other.steps
        checks.merge(other.checks, uniquingKeysWith: +)
    }

    package subscript(check: Check) -> Int {
        get { checks[check, default: 0] }
        set { checks[check] = newValue }
    }

    /// What happened, and a line for each check.
    package var text: String {
        let events = """
            \(writesAcknowledged) writes of \(samplesAcknowledged) samples (\(writesFailed) failed), \
            \(queriesAnswered) queries (\(queriesFailed) failed, \(partsDelivered) shared parts), \(deletions) deletions
            \(faults) faults, \(crashes) crashes, \(blocksStored) blocks, \(merges) merges, \(blocksMoved) moves, \(steps) steps
            How often each check applied:
            """
        return Check.allCases.reduce(events) { text, check in
            let count = String(self[check])
            let padding = String(repeating: " ", count: max(0, 10 - count.count))
            return "\(text)\n\(padding)\(count)  \(check.rawValue)"
        }
    }
}
