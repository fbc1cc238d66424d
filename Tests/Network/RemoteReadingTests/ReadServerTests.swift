import MetricsModel
import Testing

@testable import RemoteReading

@Suite struct ReadServerTests {
    private static let now = FakeServer.first + 40 * FakeServer.day

    @Test(arguments: [
        ("", ""), ("", "/prometheus"), ("/", "/api/prom"), ("/api/v1/read", ""),
        ("/old", "/old/prometheus"), ("/prometheus/api/v1/read/", "/prometheus"),
    ])
    func `the path of remote read is found`(given: String, served: String) async throws {
        let fake = FakeServer()
        fake.prefix = served
        #expect(try await fake.connect(path: given).url == "http://old:9090" + served)
    }

    @Test func `a page that is no remote read is refused with advice`() async {
        let fake = FakeServer()
        fake.pages["read"] = "<html>Sign in</html>"
        let failure = await #expect(throws: ReadFailure.self) { _ = try await fake.connect() }
        #expect(failure?.description.contains("does not answer remote read") == true)
    }

    @Test(arguments: [Int64.max, 30 * FakeServer.day])
    func `the oldest day is found, also if the server limits ranges`(limit: Int64) async throws {
        let fake = FakeServer(seriesCount: 1, days: 41)
        fake.maximumLength = limit
        let plan = try await fake.connect().plan(.all, now: Self.now)
        #expect(
            plan.days.map(\.range.start) == (0...40).map { FakeServer.first + $0 * FakeServer.day }
        )
        #expect(plan.notes.first?.contains("2024-10-04; give --start") == true)
    }

    @Test func `a range is read as it is given`() async throws {
        let range = TimeRange(start: -5, end: 7)
        let plan = try await FakeServer([:]).connect().plan(range, now: Self.now)
        #expect(plan.days.map(\.range) == [.init(start: -5, end: 0), .init(start: 0, end: 7)])
    }

    @Test(arguments: [("[]", "names no series"), (#"["job"]"#, "names series for any time")])
    func `a server that cannot tell its oldest day needs a start`(
        names: String,
        reason: String
    ) async throws {
        let fake = FakeServer()
        fake.pages["labels"] = #"{"status":"success","data":\#(names)}"#
        let server = try await fake.connect()
        let failure = await #expect(throws: ReadFailure.self) {
            _ = try await server.plan(.all, now: Self.now)
        }
        #expect(failure?.description.hasSuffix("\(reason); give --start") == true)
    }

    @Test(arguments: [
        (400, "exceeded sample limit (50000000)", ReadFailure.Kind.tooMuch),
        (400, "the query hit the max number of series limit (limit: 5 series)", .tooManySeries),
        (422, "the query reads 9 series, and max_fetched_series_per_query is 5", .tooManySeries),
        (
            422,
            "the query reads 9 samples, and max_samples_per_query is 5; select fewer series or a shorter range",
            .tooMuch
        ),
        (503, "query timed out in query execution", .tooMuch), (504, "", .tooMuch),
        (503, "2 ingesters did not answer, at most 1 may be missing", .transient),
        (502, "Bad Gateway", .transient), (400, "bad matcher", .final), (401, "no org id", .final),
    ])
    func `errors are told apart by what may help`(status: Int, text: String, kind: ReadFailure.Kind)
    {
        #expect(ReadFailure(status: status, text: text).kind == kind)
    }
}
