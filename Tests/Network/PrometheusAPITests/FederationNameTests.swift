import ClusterInterface
import HTTPTypes
import Ingestion
import MetricsModel
import NIOCore
import Testing

@testable import PrometheusAPI

/// Checks that no single series can make a client refuse the whole response of `/federate`.
@Suite struct FederationNameTests {
    private static let anyName = "text/plain;version=1.0.0;escaping=allow-utf-8"
    private static let protobuf =
        "application/vnd.google.protobuf;proto=io.prometheus.client.MetricFamily;encoding=delimited"
    private static let native = Histogram(
        schema: 0,
        count: 1,
        sum: 1,
        positive: .init(indexes: [0], counts: [1])
    )
    private static var classic: Histogram {
        var histogram = native
        histogram.schema = Histogram.customSchema
        histogram.customBounds = [1]
        return histogram
    }

    /// - Parameter series: The labels and the histogram of each series; nil stands for a float sample with the value 1.
    private func federate(
        _ series: [(Labels, Histogram?)],
        accept: String = "text/plain",
        _ check: @Sendable @escaping (String) throws -> Void
    ) async throws {
        let node = TestNode()
        for (labels, histogram) in series {
            var batch = WriteBatch(tenant: .anonymous)
            batch.fingerprints = [Fingerprint(seed: TenantSeed(.anonymous), labels: labels)]
            (batch.keys, batch.keyEnds, batch.sampleEnds) = (
                labels.key, [UInt32(labels.key.count)], [0]
            )
            if let histogram {
                batch.histograms.append(timestamp: TestNode.now, value: histogram, start: 0)
                batch.histogramEnds = [1]
            } else {
                (batch.timestamps, batch.values, batch.sampleEnds) = ([TestNode.now], [1], [1])
            }
            _ = try await node.ingester.write(batch)
        }
        try await node.serve { client async throws in
            let answer = try await client.send(.get, "/federate?match[]=%7B__name__=~%22.%2B%22%7D")
            {
                $0[.accept] = accept
            }
            #expect(answer.status == 200)
            try check(answer.body.replacing(" \(TestNode.now)", with: ""))
        }
    }

    @Test(
        arguments: [
            (["aws:x": "1"], "text/plain", #"aws_x="1","#),
            (["aws:x": "1"], anyName, #""aws:x"="1","#),
            (["a.b": "1", "a:b": "2", "a_b": "3"], "text/plain", #"a_b="3",a_b_="1",a_b__="2","#),
            (["..name..": "1"], "text/plain", #"__name___="1","#),
        ] as [(Labels, String, String)]
    )
    func `names of labels are valid and differ`(
        labels: Labels,
        accept: String,
        text: String
    ) async throws {
        try await federate([(labels.setting("__name__", to: "job:m"), nil)], accept: accept) {
            #expect($0 == "# TYPE job:m untyped\njob:m{\(text)instance=\"\"} 1\n")
        }
    }

    @Test func `metrics that get the same name are one family, with each series once`() async throws
    {
        let series: [Labels] = [
            ["__name__": "a.b", "x": "1"], ["__name__": "a.c"], ["__name__": "a_b", "x": "1"],
            ["__name__": "a_b", "x": "2"],
        ]
        try await federate(series.map { ($0, nil) }) {
            #expect(
                $0 == """
                    # TYPE a_b untyped
                    a_b{x="1",instance=""} 1
                    a_b{x="2",instance=""} 1
                    # TYPE a_c untyped
                    a_c{instance=""} 1

                    """
            )
        }
    }

    @Test func `names that only look alike are two families`() async throws {
        let series: [Labels] = [["__name__": "caf\u{e9}"], ["__name__": "cafe\u{301}"]]
        try await federate(series.map { ($0, nil) }, accept: Self.anyName) {
            #expect($0.ranges(of: "# TYPE").count == 2)
        }
    }

    @Test func `histograms cause no second type and no second le`() async throws {
        let series: [(Labels, Histogram?)] = [
            (["__name__": "h", "le": "x"], Self.classic), (["__name__": "h_count", "x": "1"], nil),
            (["__name__": "m", "x": "1"], nil), (["__name__": "m", "x": "2"], Self.classic),
            (["__name__": "m", "x": "3"], nil),
        ]
        try await federate(series) {
            let lines = $0.split(separator: "\n")
            #expect(
                lines.filter { $0.hasPrefix("#") } == ["# TYPE h histogram", "# TYPE m untyped"]
            )
            #expect(lines.contains(#"h_bucket{le_="x",le="1",instance=""} 1"#))
            #expect(lines.count == 2 + 4 + 1 + 2 + 4)
        }
    }

    @Test func `classic and native histograms are in different messages`() async throws {
        let series: [(Labels, Histogram?)] = [
            (["__name__": "latency", "kind": "a"], Self.classic),
            (["__name__": "latency", "kind": "b"], Self.native),
            (["__name__": "latency", "kind": "c"], Self.classic),
        ]
        try await federate(series, accept: Self.protobuf) {
            #expect(Array($0.utf8).ranges(of: Array("latency".utf8)).count == 2)
        }
    }
}
