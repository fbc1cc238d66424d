import Foundation
import MetricsModel
import ProcessSupport
import RemoteWrite
import TestSupport
import Testing

extension EnduranceTests {
    /// Rules that the queriers of a cluster evaluate together.
    @Suite(.enabled(if: ThrowawayPostgres.unavailableReason == nil, "PostgreSQL is not installed"))
    struct ClusterRuleTests {}
}

extension EnduranceTests.ClusterRuleTests {
    private static let tenant = "rules"
    private static let names = (0..<12).map { "recording_\($0)" }

    @Test(.timeLimit(.minutes(10)))
    func `if a querier is killed another one goes on with its rules, and no evaluation is missing`()
        throws
    {
        let cluster = try LocalCluster()
        for (number, name) in Self.names.enumerated() {
            let group = "{name: \(name), interval: 1s, rules: [{record: \(name), expr: time()}]}"
            let request = HTTPRequest.post("/prometheus/config/v1/rules/ns", Array(group.utf8))
            let answer = try cluster.queriers[number % 2].send(request.tenant(Self.tenant))
            #expect(answer.status == 202, "\(answer.text)")
        }
        try Self.awaitShares(of: cluster.queriers)
        try Self.awaitHealth(in: cluster.queriers)

        let (victim, other) = (cluster.queriers[0], cluster.queriers[1])
        victim.killNow()
        try Self.awaitShares(of: [other])
        try Self.awaitNewSamples(in: other)
        try victim.start()
        try Self.awaitShares(of: cluster.queriers)
        // A querier that stops gracefully hands its groups over.
        #expect(try other.stop() == 0)
        try Self.awaitShares(of: [victim])
        try Self.awaitNewSamples(in: victim)
        try Self.awaitHealth(in: [victim])
        // The duration of the steps above depends on when the leases were renewed, so the groups may not have been
        // evaluated often enough yet.
        try eventually(within: 60, "more than 30 evaluations of each group", every: 0.3) {
            try Self.series(in: victim).allSatisfy { ($0.values?.count ?? 0) > 30 }
        }

        for series in try Self.series(in: victim) {
            let points = try #require(series.values)
            #expect(points.count > 30)
            for (point, next) in zip(points, points.dropFirst()) {
                #expect(next.timestamp == point.timestamp + 1000, "\(series.metric)")
                #expect(Double(point.text) == Double(point.timestamp) / 1000)
            }
        }
    }

    @Test(.timeLimit(.minutes(10)))
    func
        `rules of a folder raise and end alerts after the database has been away for longer than a lease`()
        throws
    {
        let folder = try ScratchFolder("rules")
        try FileManager.default.createDirectory(
            atPath: folder.file(Self.tenant),
            withIntermediateDirectories: true
        )
        let rules =
            "[{record: copy, expr: 'last_over_time(m[20s])'}, {alert: High, expr: 'last_over_time(copy[8s]) > 0'}]"
        try folder.write(
            // On a busy machine an evaluation may take seconds, and the group must not fall behind.
            "groups: [{name: g, interval: 5s, rules: \(rules)}]",
            to: Self.tenant + "/a.yml"
        )
        let webhook = try DocumentServer("")
        let grace = ["--limits-creation-grace-period", "1s"]
        let cluster = try LocalCluster(
            grace,
            queriers: [
                "--rules-directory", folder.path, "--rules-webhooks",
                "http://127.0.0.1:\(webhook.port)",
            ],
            ingesters: grace,
            ownsPostgres: true
        )
        func send(_ value: Double, until what: String, _ isDone: () throws -> Bool) throws {
            try eventually(
                within: 120,
                "\(what): \(Self.report(of: cluster.queriers[0]))",
                every: 1
            ) {
                var request = WriteRequestEncoder()
                request.add(["__name__": "m"], timestamp: Moment.now, value: value)
                return try cluster.send(HTTPRequest.push(request.compressed()).tenant(Self.tenant))
                    .status == 204 && isDone()
            }
        }
        // Each querier shows the group, whichever evaluates it.
        try send(0, until: "evaluations") {
            try cluster.queriers.allSatisfy { querier in
                try querier.queries(tenant: Self.tenant).get("/api/v1/rules").text.matches(
                    of: /"health":"ok"/
                ).count == 2
            }
        }
        // Leave only one querier, so that no group is being handed over when the database stops. Such a group would
        // wait for the database.
        #expect(try cluster.queriers[1].stop() == 0)
        let stopped = Moment.now
        try send(0, until: "the takeover") {
            try Moment.now > stopped + 6000
                && cluster.queriers[0].metric("engram_rules_groups") == 1
        }
        cluster.postgres.stopImmediately()
        let end = Moment.now + 25_000
        try send(0, until: "the end of the leases") { Moment.now > end }
        try send(1, until: "the alert") { webhook.lastBody.contains(#""status":"firing""#) }
        try send(0, until: "its end") { webhook.lastBody.contains(#""status":"resolved""#) }
        #expect(webhook.requests == 2)
    }

    private static func report(of querier: EngramProcess) -> String {
        (try? querier.queries(tenant: tenant).get("/api/v1/rules").text) ?? querier.log
    }

    /// Waits until the queriers together evaluate all groups, and each querier evaluates at least one.
    private static func awaitShares(of queriers: [EngramProcess]) throws {
        try eventually(within: 60, "equal shares", every: 0.3) {
            let counts = queriers.map { (try? $0.metric("engram_rules_groups")) ?? 0 }
            return counts.reduce(0, +) == Double(names.count) && !counts.contains(0)
        }
    }

    /// Waits until each querier shows all rules, whoever evaluates them, without an error.
    private static func awaitHealth(in queriers: [EngramProcess]) throws {
        for querier in queriers {
            try eventually(within: 30, "healthy rules", every: 0.3) {
                let answer = try querier.queries(tenant: tenant).get("/api/v1/rules")
                return answer.text.matches(of: /"health":"ok"/).count == names.count
            }
        }
    }

    private static func awaitNewSamples(in querier: EngramProcess) throws {
        let time = Moment.now
        try eventually(within: 60, "samples", every: 0.3) {
            let found = try series(in: querier)
            return found.count == names.count
                && found.allSatisfy { $0.values?.last.map { $0.timestamp > time } ?? false }
        }
    }

    private static func series(in querier: EngramProcess) throws -> [QueryAnswer.Series] {
        let selector = "{__name__=~\"recording_.*\"}[10m]"
        return try querier.queries(tenant: tenant).instant(selector, at: Moment.now)
    }
}
