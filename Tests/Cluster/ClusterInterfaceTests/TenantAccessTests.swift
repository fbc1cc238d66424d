import ClusterInterface
import Ingestion
import MetricsModel
import Testing

/// Tests the guarantees of ``SampleWriter`` and ``ExpressionEvaluator``, with local and with remote ingesters.
@Suite(.timeLimit(.minutes(1))) struct TenantAccessTests {
    private static let now = SmallCluster.now

    @Test(arguments: SmallCluster.Way.allCases)
    func `a role can query what it has written, bit for bit`(way: SmallCluster.Way) async throws {
        try await SmallCluster.run(way) { cluster async throws in
            let histogram = Histogram(
                count: 3,
                sum: 4.5,
                positive: .init(indexes: [1, 4], counts: [1, 2])
            )
            let answer = try await cluster.writer.write(
                [
                    series("requests", [Self.now - 1000, Self.now], [7, 9], starts: [5, 5]),
                    series("ended", [Self.now - 1000, Self.now], [1, StaleMarker.value]),
                    SampledSeries(
                        labels: ["__name__": "latency"],
                        samples: SampleColumns(
                            histograms: HistogramColumns(
                                timestamps: [Self.now],
                                values: [histogram]
                            )
                        )
                    ),
                ],
                of: .anonymous
            )
            #expect(answer == SampleWriteAnswer(writtenCount: 5))
            #expect(try await cluster.values("requests") == [9])
            #expect(try await cluster.values("requests", at: Self.now - 1) == [7])
            #expect(try await cluster.values("ended", at: Self.now - 1) == [1])
            #expect(try await cluster.values("ended").isEmpty)
            #expect(try await cluster.values("2 * 21") == [42])
            let found = try await cluster.evaluator.evaluate(
                "latency",
                of: .anonymous,
                at: Self.now
            )
            #expect(found.map(\.labels) == [["__name__": "latency"]])
            #expect(found.first?.samples.histograms.values == [histogram])
        }
    }

    @Test(arguments: SmallCluster.Way.allCases)
    func `a write can be repeated, and another value for its time is refused`(
        way: SmallCluster.Way
    ) async throws {
        try await SmallCluster.run(way) { cluster async throws in
            for _ in 0..<2 {
                let answer = try await cluster.writer.write(
                    [series("up", [Self.now], [1])],
                    of: .anonymous
                )
                #expect(answer == SampleWriteAnswer(writtenCount: 1))
            }
            let other = try await cluster.writer.write(
                [series("up", [Self.now], [2])],
                of: .anonymous
            )
            #expect((other.writtenCount, other.refusedCount) == (0, 1))
            #expect(other.message?.contains("\(Self.now)") == true, "\(other)")
            #expect(try await cluster.values("count_over_time(up[1m])") == [1])
            #expect(try await cluster.values("up") == [1])
        }
    }

    @Test(arguments: SmallCluster.Way.allCases)
    func `with one of three ingesters missing all works, with two writes and queries fail`(
        way: SmallCluster.Way
    ) async throws {
        try await SmallCluster.run(way) { cluster async throws in
            let one = [series("up", [Self.now], [1])]
            cluster.ingesters[0].setLife(.starting)
            #expect(try await cluster.writer.write(one, of: .anonymous).writtenCount == 1)
            #expect(try await cluster.values("up") == [1])
            cluster.ingesters[1].setLife(.starting)
            await #expect(throws: (any Error).self) {
                try await cluster.writer.write(one, of: .anonymous)
            }
            await #expect(throws: (any Error).self) { try await cluster.values("up") }
        }
    }

    @Test(arguments: SmallCluster.Way.allCases)
    func `expressions that are invalid, or not an instant vector, are errors`(
        way: SmallCluster.Way
    ) async throws {
        try await SmallCluster.run(way) { cluster async throws in
            for expression in ["up[5m]", "\"text\"", "sum(", "no_such_function(up)"] {
                await #expect(throws: (any Error).self, "\(expression)") {
                    try await cluster.values(expression)
                }
            }
        }
    }

    private func series(
        _ name: String,
        _ timestamps: [Int64],
        _ values: [Double],
        starts: [Int64] = []
    ) -> SampledSeries {
        SampledSeries(
            labels: ["__name__": name],
            samples: SampleColumns(
                timestamps: timestamps,
                values: values,
                startTimestamps: starts
            )
        )
    }
}
