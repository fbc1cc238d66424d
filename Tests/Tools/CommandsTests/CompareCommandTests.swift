import ArgumentParser
import Testing

@testable import Commands
@testable import OutgoingHTTP
@testable import QueryClient

@Suite struct CompareCommandTests {
    private func command(_ arguments: [String]) throws -> CompareCommand {
        let command = try EngramCommand.parseAsRoot(
            try EngramCommand.arranged(["compare"] + arguments)
        )
        return try #require(command as? CompareCommand)
    }

    @Test func `both servers get the tenant, and each its own credentials`() throws {
        let comparison = try command([
            "--with", "https://me:secret@cortex/prometheus", "--tenant", "a", "--ignore-labels",
            "replica, cluster", "--time=5",
        ]).comparison
        #expect(comparison.first.server == .local)
        #expect([comparison.first.tenant, comparison.second.tenant] == ["a", "a"])
        #expect(comparison.ignoredLabels == ["replica", "cluster"])
        #expect(comparison.time == .instant("5"))
        let renamed = try command(["--with=http://b", "--tenant=a", "--with-tenant=b"]).comparison
        #expect([renamed.first.tenant, renamed.second.tenant] == ["a", "b"])
    }

    @Test func `the steps of a range are multiples of the step`() throws {
        let arguments = ["--with=http://b", "--start=100", "--end=1000", "--step=1m"]
        #expect(
            try command(arguments).comparison.time == .range(start: "120", end: "960", step: "1m")
        )
    }

    @Test func `a selector with a range is asked at each step`() throws {
        let time = Query.Time.range(start: "7200", end: "14500", step: "1h")
        let windows = try ComparedQuery("up[1h] offset 1m").windows(at: time)
        #expect(windows.map(\.time) == [.instant("7200"), .instant("10800"), .instant("14400")])
        #expect(windows.map(\.rangeStart) == [3_540_000, 7_140_000, 10_740_000])
        let other = ComparedQuery("rate(up[1h])")
        #expect(try other.windows(at: time) == [other])
        #expect(throws: (any Error).self) {
            try ComparedQuery("up[1s]").windows(at: .range(start: "0", end: "11000", step: "1"))
        }
    }

    @Test(arguments: [(nil, "empty"), ("no org id", "FAIL")] as [(String?, String)])
    func `answers without series confirm nothing`(error: String?, verdict: String) {
        var table = ComparisonTable()
        let row = table.add(
            .init(
                query: ComparedQuery("sum(up)"),
                differences: [],
                durations: (nil, nil),
                isEmpty: true,
                error: error
            )
        )
        #expect(row.hasPrefix(verdict) && row.hasSuffix((error ?? "sum(up)") + "\n"))
        #expect(table.isAgreement && !table.confirmsSomething)
    }

    @Test func `only the samples themselves are compared strictly`() {
        let queries = ["up", "up[1h] @ 5", "rate(up[1h])"].map {
            ComparedQuery($0).strictForSamples
        }
        #expect(queries.map(\.tolerance) == [1e-14, 1e-14, nil])
    }

    @Test(arguments: [
        ([], "Missing expected argument '--with"), (["--with", "b"], "--with: \"b\" is not a URL"),
        (["--with=http://b", "--end=1"], "--end and --step need --start"),
        (["--with=http://b", "--last=0"], "--last needs a number from 1 to 10000"),
        (["--with=http://b", "--tolerance=2"], "--tolerance needs a number from 0 to 1"),
    ])
    func `wrong options are refused`(arguments: [String], text: String) {
        do {
            Issue.record("read as \(try command(arguments))")
        } catch {
            #expect(EngramCommand.exitCode(for: error) == .validationFailure)
            let message = EngramCommand.message(for: error)
            #expect(message.contains(text), "\(message)")
        }
    }
}
