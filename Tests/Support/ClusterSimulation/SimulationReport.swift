/// The result of one run.
package struct SimulationReport: Sendable {
    package var seed: UInt64
    /// The checks that failed.
    package var failures: [String] = []
    /// The last lines of the trace, or all of them.
    package var trace: [String] = []
    /// A hash of everything that happened.
    package var traceHash: UInt64 = 0
    package var figures = SimulationFigures()
    /// The cluster and the faults of the run, as text.
    package var scene = ""
    /// The variables that `make simulate` needs to repeat the run, such as `BUCKET=1`, each preceded by a space.
    var variables = ""

    package init(seed: UInt64) { self.seed = seed }

    package var isGood: Bool { failures.isEmpty }

    /// What failed, what happened before, and how to repeat the run.
    package var text: String {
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
package struct SimulationFigures: Sendable, Equatable {
    package var writesAcknowledged = 0
    package var writesFailed = 0
    package var samplesAcknowledged = 0
    package var queriesAnswered = 0
    package var queriesFailed = 0
    /// Parts of queries that another querier computed.
    package var partsDelivered = 0
    package var deletions = 0
    package var crashes = 0
    package var faults = 0
    package var blocksStored = 0
    package var merges = 0
    /// The number of blocks that were moved into the bucket or back into the database.
    package var blocksMoved = 0
    package var steps = 0
    /// How often each check applied.
    package var checks: [Check: Int] = [:]

    package init() {}

    package mutating func add(_ other: SimulationFigures) {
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
