import ProcessSupport
import TestSupport
import Testing

/// The answer of a cluster for acknowledged samples, and the comparison with later answers.
struct SettledAnswer {
    private let cluster: LocalCluster
    private let tenant: String
    private let range: ClosedRange<Int64>
    private let samples: [QueryAnswer.Series]

    /// Queries the last two minutes of the load.
    init(_ load: ClusterLoad, of tenant: String, in cluster: LocalCluster) throws {
        self.cluster = cluster
        self.tenant = tenant
        range = load.end - 120_000...load.end
        samples = try cluster.queriers[0].queries(tenant: tenant).samples("load", range)
        #expect(!samples.isEmpty)
    }

    /// Repeats the query on all queriers until the work ends.
    ///
    /// All answers must be the same.
    func expectNoOther(_ stage: String, during work: () throws -> Void) throws {
        let stop = StopFlag()
        let asking = cluster.queriers.map { querier in
            let client = querier.queries(tenant: tenant)
            return Background { [range, samples] () -> (asked: Int, different: Int) in
                var count = (asked: 0, different: 0)
                while !stop.isSet || count.asked == 0 {
                    let answer = try client.samples("load", range)
                    count.asked += 1
                    if answer != samples { count.different += 1 }
                    breathe(0.05)
                }
                return count
            }
        }
        let outcome = Result { try work() }
        stop.set()
        for querier in asking {
            let (asked, different) = try querier.join()
            #expect(different == 0, "\(stage): \(different) of \(asked) answers differ")
        }
        try outcome.get()
    }
}
