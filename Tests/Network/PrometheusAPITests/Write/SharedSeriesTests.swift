import Distribution
import MetricsModel
import RemoteWrite
import Testing

@Suite struct SharedSeriesTests {
    private static func sample(of host: String, at second: Int64, start: Int64 = -1) -> SenderSample
    {
        var sample = SenderSample(
            labels: ["__name__": "c"],
            time: TestNode.now + 1000 * second,
            start: TestNode.now + 1000 * start
        )
        sample.attributes = Labels([("host.name", host), ("os", "linux")]).key
        return sample
    }

    @Test(arguments: [([0, 1, 0], ["host.name"]), ([0, 0, 1, 1], [])])
    func `senders on different distributors are named, and a successor is not`(
        hosts: [Int],
        attributes: [String]
    ) async {
        let node = TestNode()
        let distributors = (0..<2).map { _ in Distributor(settings: node.distribution, ring: node) }
        for (turn, host) in hosts.enumerated() {
            let sample = Self.sample(of: "h\(host)", at: 30 * Int64(turn))
            #expect(distributors[host].check([sample], of: .anonymous, at: sample.time) == nil)
            await distributors[host].compareSenders(at: sample.time)
        }
        #expect(
            distributors.flatMap { $0.recentSharedSeries(at: TestNode.now) }.map(\.attribute)
                == attributes
        )
    }

    @Test func `a sample from the future does not hide later senders`() {
        let node = TestNode()
        let distributor = Distributor(settings: node.distribution, ring: node)
        let samples = [
            Self.sample(of: "h0", at: 86_400), Self.sample(of: "h0", at: 0),
            Self.sample(of: "h1", at: 1), Self.sample(of: "h0", at: 2),
        ]
        let warnings = samples.map { distributor.check([$0], of: .anonymous, at: TestNode.now) }
        #expect(warnings.map { $0?.contains("host.name") } == [nil, nil, nil, true])
    }

    @Test(arguments: [0, 2] as [Int64])
    func `short jobs that share a series are told to send deltas`(delay: Int64) {
        let node = TestNode()
        let distributor = Distributor(settings: node.distribution, ring: node)
        let warnings = (0..<Int64(4)).map { (run: Int64) in
            let start = 60 * run
            let samples = [start + delay, start + 3].map {
                Self.sample(of: "h", at: $0, start: start)
            }
            return distributor.check(samples, of: .anonymous, at: TestNode.now)
        }
        #expect(warnings.map { $0?.contains("send deltas") } == [nil, nil, nil, true])
    }
}
