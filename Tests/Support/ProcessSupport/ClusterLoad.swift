import TestSupport
import Testing

/// Writers that push to a cluster, and the comparison of their samples with the answers of queriers.
package struct ClusterLoad {
    private var writers: [LoadWriter]
    private let cluster: LocalCluster
    private var refusals: [HTTPAnswer] = []
    private var brokenConnections = 0

    package init(_ cluster: LocalCluster, tenant: String) {
        self.cluster = cluster
        let ports = cluster.distributors.map(\.port)
        writers = (0..<3).map { number in
            LoadWriter(
                name: "c\(number)",
                start: Moment.windowBorder - 30_000,
                ports: ports,
                tenant: tenant
            )
        }
    }

    /// A time, in milliseconds, before which no more samples will be sent.
    package var end: Int64 { writers.map { $0.time(of: $0.nextRequest) - 1 }.min() ?? 0 }

    package var acknowledgedCount: Int { writers.map(\.acknowledged.count).reduce(0, +) }

    /// Pushes until the work ends.
    ///
    /// A writer repeats a refused request.
    package mutating func run(during work: () throws -> Void) throws {
        let stop = StopFlag()
        let running = writers.map { writer in
            Background { () -> (writer: LoadWriter, refusals: [HTTPAnswer], broken: Int) in
                var writer = writer
                var refusals: [HTTPAnswer] = []
                var broken = 0
                while !stop.isSet {
                    let refusal = writer.run(until: stop)
                    if let refusal {
                        refusals.append(refusal)
                        sleepSeconds(0.05)
                    } else if !stop.isSet {
                        broken += 1
                        sleepSeconds(0.05)
                    }
                }
                return (writer, refusals, broken)
            }
        }
        let outcome = Result { try work() }
        stop.set()
        let ends = try running.map { try $0.join() }
        writers = ends.map(\.writer)
        refusals = ends.flatMap(\.refusals)
        brokenConnections = ends.map(\.broken).reduce(0, +)
        try outcome.get()
    }

    /// Pushes until each writer has had this many more requests acknowledged.
    package mutating func run(requests count: Int) throws {
        (refusals, brokenConnections) = ([], 0)
        for index in writers.indices {
            let goal = writers[index].nextRequest + count
            try eventually(within: 60, "acknowledged requests: \(refusals.last?.text ?? "")") {
                let missing = goal - writers[index].nextRequest
                if let refusal = writers[index].run(until: StopFlag(), atMost: missing) {
                    refusals.append(refusal)
                } else if writers[index].nextRequest < goal {
                    brokenConnections += 1
                }
                return writers[index].nextRequest == goal
            }
        }
    }

    /// Pushes for some time, and then until each writer has had a request acknowledged.
    ///
    /// - Throws: If a writer has none within a minute.
    package mutating func run(atLeast seconds: Double) throws {
        let before = writers.map(\.acknowledged.count)
        try run { sleepSeconds(seconds) }
        try eventually(within: 60, "acknowledged request of each writer") {
            if zip(writers, before).allSatisfy({ $0.acknowledged.count > $1 }) { return true }
            let earlier = (refusals: refusals, broken: brokenConnections)
            try run { sleepSeconds(0.3) }
            refusals = earlier.refusals + refusals
            brokenConnections += earlier.broken
            return false
        }
    }

    /// Checks that no writer had to repeat a request in the last run.
    package func expectNoRefusal(_ stage: String) throws {
        let text = refusals.first.map { "\($0.status) \($0.text)" } ?? ""
        #expect(refusals.isEmpty, "\(stage): \(refusals.count) refusals, such as \(text)")
        #expect(brokenConnections == 0, "\(stage)")
    }

    /// Compares all acknowledged samples with the answers of each querier.
    ///
    /// - Throws: If a querier answers with an error.
    package func check(_ stage: String) throws {
        for querier in cluster.queriers {
            for writer in writers {
                let faults = try writer.faults(in: querier.queries())
                #expect(
                    faults.isEmpty,
                    "\(stage), \(writer.name)"
                )
            }
        }
    }
}
