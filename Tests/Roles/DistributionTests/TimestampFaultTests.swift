import ClusterInterface
import MetricsModel
import TestSupport
import Testing

@testable import Distribution

private let now = TestCluster.now

/// Timestamps that cannot come from a working clock.
@Suite struct TimestampFaultTests {
    @Test(
        arguments: [
            (0, "is before the year 2000: it was probably not set"),
            (-5, "is before the year 2000: it was probably not set"),
            // The zero time of Go.
            (-62_135_596_800_000, "is before the year 2000: it was probably not set"),
            (.min, "is before the year 2000: it was probably not set"),
            (
                now / 1000,
                "is before the year 2000: it is probably in seconds, and has to be in milliseconds"
            ),
            (CalendarDate.year2000 - 1, "is before the year 2000"),
            (
                now * 1000,
                "is more than 600s in the future (limits.creationGracePeriod): "
                    + "it is probably in microseconds, and has to be in milliseconds"
            ),
            (
                now * 1_000_000,
                "is more than 600s in the future (limits.creationGracePeriod): "
                    + "it is probably in nanoseconds, and has to be in milliseconds"
            ),
            (now + 3_600_000, "is more than 600s in the future (limits.creationGracePeriod)"),
            (.max, "is more than 600s in the future (limits.creationGracePeriod)"),
        ] as [(Int64, String)]
    )
    func `a refusal says what probably happened`(timestamp: Int64, fault: String) async throws {
        let cluster = TestCluster(ingesters: 1, replicationFactor: 1)
        let reason = timestamp > now ? "too_far_in_future" : "greater_than_max_sample_age"
        // Send twice, because the distributor takes a different code path once it knows the series.
        for count in 0..<2 {
            var writer = WireWriter()
            writer.series([("__name__", "up")], [(now + Int64(count), 1), (timestamp, 1)])
            let outcome = try await cluster.push(writer)
            #expect(outcome.samplesWritten == 1)
            let message = outcome.message ?? ""
            #expect(message.hasPrefix("timestamp \(timestamp) \(fault) (\(reason))"), "\(message)")
        }
    }

    @Test func `the year 2000 is accepted, unless the tenant limits the age of samples`()
        async throws
    {
        let cluster = TestCluster(ingesters: 1, replicationFactor: 1)
        let request = TestCluster.request(series: 0..<1, timestamp: CalendarDate.year2000)
        #expect(try await cluster.push(request).samplesWritten == 1)
        var limits = TenantLimits()
        limits.maxSampleAgeMilliseconds = 1000
        #expect(try await cluster.push(request, limits: limits).refused == [.tooOldByAge: 1])
    }

    @Test func `a histogram and an exemplar are refused for the same reason`() async throws {
        let cluster = TestCluster(ingesters: 1, replicationFactor: 1)
        var writer = WireWriter()
        writer.message(1) { series in
            series.label("__name__", "up")
            series.histogram(now / 1000, count: 1)
            series.exemplar([("trace_id", "a")], now / 1000, 1)
        }
        let outcome = try await cluster.push(writer)
        #expect(outcome.refused == [.tooOldByAge: 1])
        #expect(outcome.exemplarsRefused == [.exemplarTimestampInvalid: 1])
        #expect(outcome.note?.contains("probably in seconds") == true)
    }
}
