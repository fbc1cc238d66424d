import ClusterInterface
import Distribution
import MetricsModel
import RemoteWrite
import TestSupport
import Testing

private let start = TestCluster.now

/// Requests that are refused in part: the rest is stored, the counts are exact, and the message names the first fault.
@Suite struct PartialRequestTests {
    @Test func `valid series are stored although others of the request are refused`() async throws {
        let cluster = TestCluster(ingesters: 1, replicationFactor: 1)
        var writer = TestCluster.request(series: 0..<3)
        writer.series([("job", "nameless")], [(TestCluster.now, 1), (TestCluster.now + 1, 1)])
        writer.series(
            [("__name__", "up"), ("a", String(repeating: "v", count: 2049))],
            [(TestCluster.now, 1)]
        )
        writer.series([("__name__", "up"), ("zone", "z")], [(TestCluster.now, 1)])
        let outcome = try await cluster.push(writer)
        #expect(outcome.samplesWritten == 4)
        #expect(outcome.refused == [.missingMetricName: 2, .labelValueTooLong: 1])
        #expect(!outcome.isComplete)
        #expect(cluster.ingesters[0].samples.count == 4)
        #expect(
            outcome.message
                == "series has no metric name (missing_metric_name), series {job=\"nameless\"}; "
                + "refused 3 of 7, the rest is stored: missing_metric_name 2, label_value_too_long 1"
        )
    }

    @Test func `a refused series is refused again, although others of the request are known`()
        async throws
    {
        let cluster = TestCluster(ingesters: 1, replicationFactor: 1)
        var writer = TestCluster.request(series: 0..<3)
        writer.series([("job", "nameless")], [(TestCluster.now, 1)])
        for _ in 0..<3 {
            let outcome = try await cluster.push(writer)
            #expect(outcome.samplesWritten == 3)
            #expect(outcome.refused == [.missingMetricName: 1])
        }
    }

    @Test func `known series are checked again when limits change`() async throws {
        let cluster = TestCluster(ingesters: 1, replicationFactor: 1)
        let writer = TestCluster.request(series: 0..<3)
        #expect(try await cluster.push(writer).samplesWritten == 3)
        var limits = TenantLimits()
        limits.maxLabelNamesPerSeries = 1
        let outcome = try await cluster.push(writer, limits: limits)
        #expect(outcome.samplesWritten == 0)
        #expect(outcome.refused == [.tooManyLabelNames: 3])
    }

    @Test
    func `samples with timestamps out of bounds are refused, and others of the series are stored`()
        async throws
    {
        let cluster = TestCluster(ingesters: 1, replicationFactor: 1)
        var limits = TenantLimits()
        limits.maxSampleAgeMilliseconds = 1000
        let now = TestCluster.now
        let times = [now - 1001, now - 1000, now + 600_000, now + 600_001, .min, .max]
        for _ in 0..<2 {
            var writer = WireWriter()
            writer.series([("__name__", "up")], times.map { ($0, 1) })
            let outcome = try await cluster.push(writer, limits: limits)
            #expect(outcome.samplesWritten == 2)
            #expect(
                outcome.refused == [.tooFarInFuture: 2, .tooOldByAge: 2]
            )
        }
        #expect(Set(cluster.ingesters[0].samples.map(\.timestamp)) == [now - 1000, now + 600_000])
    }

    @Test func `the order of labels does not matter, and a repeated name is refused`() async throws
    {
        let cluster = TestCluster(ingesters: 1, replicationFactor: 1)
        var writer = WireWriter()
        writer.series([("__name__", "up"), ("job", "a")], [(start + 1, 1)])
        writer.series([("job", "a"), ("__name__", "up"), ("empty", "")], [(start + 2, 1)])
        writer.series([("__name__", "up"), ("job", "a"), ("job", "b")], [(start + 3, 1)])
        for _ in 0..<2 {
            let outcome = try await cluster.push(writer)
            #expect(outcome.samplesWritten == 2)
            #expect(outcome.refused == [.duplicateLabelNames: 1])
        }
        #expect(cluster.ingesters[0].keys == [(["__name__": "up", "job": "a"] as Labels).key])
        #expect(Set(cluster.ingesters[0].samples.map(\.timestamp)) == [start + 1, start + 2])
    }

    @Test(arguments: [1, 3])
    func `valid native histograms are stored, and others are refused and counted`(
        ingesters: Int
    ) async throws {
        let cluster = TestCluster(ingesters: ingesters, replicationFactor: ingesters)
        var writer = TestCluster.request(series: 0..<2)
        writer.message(1) { series in
            series.label("__name__", "latency")
            series.histogram(start + 20, count: 3)
            series.histogram(start + 10, count: 2)
            series.histogram(start + 30, count: 5, inBucket: 4)
            series.message(4) { $0.signed(4, -5) }
            series.sample(start + 15, 1)
        }
        writer.message(1) { series in
            series.label("__name__", "bad")
            series.histogram(start + 30, count: 5, inBucket: -4)
        }
        for _ in 0..<2 {
            let outcome = try await cluster.push(writer)
            #expect(outcome.samplesWritten == 3)
            #expect(outcome.histogramsWritten == 2)
            #expect(
                outcome.refused == [
                    .histogramCountMismatch: 1, .histogramSchemaInvalid: 1,
                    .histogramCountNegative: 1,
                ]
            )
            #expect(outcome.message?.contains("native_histogram_count_mismatch") == true)
            #expect(outcome.message?.contains("refused 3 of 8") == true)
        }
        for ingester in cluster.ingesters {
            #expect(ingester.samples.count == 3)
            #expect(ingester.histograms.count == 1)
            let stored = try #require(ingester.histograms.values.first)
            #expect(stored.keys.sorted() == [start + 10, start + 20])
            #expect(stored[start + 20]?.positive.counts == [3])
        }
    }

    @Test func `histograms that ingesters refuse are counted as histograms`() async throws {
        let cluster = TestCluster(ingesters: 3, replicationFactor: 3)
        var writer = TestCluster.request(series: 0..<5)
        for name in ["a", "b"] {
            writer.message(1) { series in
                series.label("__name__", name)
                series.histogram(start + 1, count: 3)
                series.histogram(start + 2, count: 3)
            }
        }
        for ingester in cluster.ingesters { ingester.set { $0.refused[start + 2] = .tooOld } }
        let outcome = try await cluster.push(writer)
        #expect(outcome.samplesWritten == 5)
        #expect(outcome.histogramsWritten == 2)
        #expect(outcome.refused == [.tooOld: 2])
        #expect(outcome.message?.contains("timestamp \(start + 2)") == true)
        #expect(outcome.message?.contains("\"a\"") == true)
    }

    @Test func `histograms that are damaged or outside the accepted times are not sent`()
        async throws
    {
        let cluster = TestCluster(ingesters: 1, replicationFactor: 1)
        var writer = WireWriter()
        writer.message(1) { series in
            series.label("__name__", "latency")
            series.histogram(.max, count: 1)
        }
        let outcome = try await cluster.push(writer)
        #expect(outcome.refused == [.tooFarInFuture: 1])
        #expect(outcome.histogramsWritten == 0)
        writer.message(1) { series in
            series.label("__name__", "latency")
            series.message(4, [0x09])
        }
        await #expect(throws: PushError.self) { try await cluster.push(writer) }
    }

    @Test func `exemplars and metadata do not make a request fail`() async throws {
        let cluster = TestCluster(ingesters: 1, replicationFactor: 1)
        var writer = WireWriter()
        writer.message(1) { series in
            series.label("__name__", "up")
            series.sample(start, 1)
            series.message(3) { $0.label("trace_id", "a") }
        }
        writer.message(3) { $0.message(2, Array("up".utf8)) }
        let outcome = try await cluster.push(writer)
        #expect(outcome.isComplete)
        #expect(outcome.samplesWritten == 1)
        #expect(outcome.exemplarsDiscarded == 1)
        var metadata = WireWriter()
        metadata.message(3) { $0.message(2, Array("up".utf8)) }
        let second = try await cluster.push(metadata)
        #expect(second.isComplete)
        #expect((second.samplesWritten, second.metadataWritten) == (0, 1))
    }

    @Test func `a sample counts as refused if a quorum refuses it, and not if one replica does`()
        async throws
    {
        let cluster = TestCluster(ingesters: 3, replicationFactor: 3)
        var writer = WireWriter()
        writer.series([("__name__", "up")], [(start + 1, 1), (start + 2, 2), (start + 3, 3)])
        for ingester in cluster.ingesters { ingester.set { $0.refused[start + 2] = .tooOld } }
        cluster.ingesters[0].set { $0.refused[start + 3] = .newValueForTimestamp }
        let outcome = try await cluster.push(writer)
        #expect(outcome.samplesWritten == 2)
        #expect(outcome.refused == [.tooOld: 1])
        #expect(
            outcome.message
                == "timestamp \(start + 2) is out of order and older than the out-of-order window "
                + "of 86400s (limits.lateWindow) (sample-too-old), series {__name__=\"up\"}; "
                + "refused 1 of 3, the rest is stored: sample-too-old 1"
        )
    }

    @Test(arguments: [
        (
            RefusalReason.outOfOrder,
            "timestamp \(start + 2) is out of order, which the out-of-order window of 90s does not "
                + "allow (limits.lateWindow) (sample-out-of-order), series {__name__=\"up\""
        ),
        (
            .tooOld,
            "timestamp \(start + 2) is out of order and older than the out-of-order window of 90s "
                + "(limits.lateWindow) (sample-too-old), series {__name__=\"up\""
        ),
        (
            .newValueForTimestamp,
            "duplicate sample for timestamp \(start + 2), which keeps its earlier value "
                + "(new-value-for-timestamp), series {__name__=\"up\""
        ),
    ])
    func `the message of a refusal names series, timestamp and window, and is short`(
        reason: RefusalReason,
        message: String
    ) async throws {
        let cluster = TestCluster(ingesters: 1, replicationFactor: 1)
        cluster.ingesters[0].set { $0.refused[start + 2] = reason }
        var limits = TenantLimits()
        limits.lateWindowMilliseconds = 90_000
        var writer = WireWriter()
        var labels = [("__name__", "up")]
        for number in 10..<40 { labels.append(("l\(number)", String(repeating: "v", count: 99))) }
        writer.series(labels, [(start + 1, 1), (start + 2, 2)])
        let outcome = try await cluster.push(writer, limits: limits)
        #expect(outcome.message?.hasPrefix(message) == true, "\(outcome.message ?? "")")
        #expect(outcome.message?.contains("; refused 1 of 2, the rest is stored: ") == true)
        #expect((outcome.message ?? "").utf8.count < 1024)
    }

    @Test func `samples outside the accepted ages are refused with the limit`()
        async throws
    {
        let cluster = TestCluster(ingesters: 1, replicationFactor: 1)
        var limits = TenantLimits()
        limits.maxSampleAgeMilliseconds = 1500
        limits.creationGracePeriodMilliseconds = 60_000
        for (timestamp, message) in [
            (
                TestCluster.now - 1501,
                "timestamp 1699999998499 is more than 1500ms old (limits.maxSampleAge)"
            ),
            (
                TestCluster.now + 60_001,
                "timestamp 1700000060001 is more than 60s in the future "
                    + "(limits.creationGracePeriod)"
            ),
        ] {
            let request = TestCluster.request(series: 0..<1, timestamp: timestamp)
            let outcome = try await cluster.push(request, limits: limits)
            #expect(outcome.message?.hasPrefix(message) == true, "\(outcome.message ?? "")")
        }
    }

    @Test func `refusals are matched with their samples in partial batches and after a resend`()
        async throws
    {
        let cluster = TestCluster(ingesters: 5, replicationFactor: 1)
        _ = try await cluster.push(TestCluster.request(series: 0..<20))
        var writer = WireWriter()
        for number in 0..<20 {
            writer.series(
                [("__name__", "up"), ("pod", "pod-\(number)")],
                [(TestCluster.now + Int64(number), 1), (TestCluster.now + 100 + Int64(number), 1)]
            )
        }
        for ingester in cluster.ingesters {
            ingester.set { state in
                state.keys = [:]
                state.refused = [TestCluster.now + 107: .outOfOrder]
            }
        }
        let outcome = try await cluster.push(writer)
        #expect(outcome.samplesWritten == 39)
        #expect(outcome.message?.contains("timestamp \(TestCluster.now + 107) ") == true)
        #expect(outcome.message?.contains("pod-7") == true)
    }

    @Test(
        arguments: [
            ([], "malformed write request: snappy block has no valid length"),
            ([1, 0, 0xff], "malformed write request: message is truncated (at byte 0)"),
            (
                [4, 0x0c, 0x0a, 2, 0x0a, 9],
                "malformed write request: field has 9 bytes, but only 0 are left (at byte 3)"
            ),
            (
                [4, 0x0c, 0x0a, 2, 0x0a, 0x80],
                "malformed write request: message is truncated (at byte 3)"
            ),
            (
                [5, 0x10, 0x0a, 3, 0x0a, 1, 9],
                "malformed write request: in the labels of a series: "
                    + "field 1 has the unexpected wire type 1 (at byte 3)"
            ),
        ] as [([UInt8], String)]
    )
    func `malformed bodies are refused as a whole`(body: [UInt8], message: String) async throws {
        let cluster = TestCluster(ingesters: 1, replicationFactor: 1)
        let error = await #expect(throws: PushError.self) {
            try await cluster.distributor.push(
                tenant: .anonymous,
                body: body,
                now: TestCluster.now,
                limits: TenantLimits()
            )
        }
        #expect(error?.description == message)
        #expect(error?.retryAfterSeconds == nil)
        #expect(cluster.ingesters[0].batches.isEmpty)
    }

    @Test func `requests over a limit are too large`() async throws {
        let cluster = TestCluster(ingesters: 1, replicationFactor: 1) {
            $0.requestLimits.maximumBodySize = 200
            $0.requestLimits.maximumSeries = 2
        }
        #expect(try await cluster.push(TestCluster.request(series: 0..<2)).samplesWritten == 2)
        for count in [3, 30] {
            let error = await #expect(throws: PushError.self) {
                try await cluster.push(TestCluster.request(series: 0..<count))
            }
            guard case .tooLarge = error else {
                Issue.record("\(String(describing: error))")
                continue
            }
        }
    }

    @Test func `messages stay short whatever was sent`() async throws {
        let cluster = TestCluster(ingesters: 1, replicationFactor: 1)
        var writer = WireWriter()
        let long = String(repeating: "ü", count: 50_000)
        writer.series([("__name__", "up"), (long, long)], [(start, 1)])
        let message = try #require(try await cluster.push(writer).message)
        #expect(message.utf8.count < 1024)
        #expect(message.hasPrefix("label name \"üüü"))
        #expect(message.contains("label_name_too_long 1"))
        let error = PushError.unavailable(
            accepted: 0,
            required: 2,
            cause: long,
            retryAfterSeconds: 1
        )
        #expect(error.description.utf8.count < 1024)
    }
}
