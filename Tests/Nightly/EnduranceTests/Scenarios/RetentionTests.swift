import Foundation
import ProcessSupport
import Synchronization
import TestSupport
import Testing

extension EnduranceTests {
    @Suite struct RetentionTests {}
}

extension EnduranceTests.RetentionTests {
    private static let day: Int64 = 86_400_000
    private static let rules = #"[{selector: '{__name__=~"istio_.*", pod!=""}', period: 14d}]"#

    @Test(.timeLimit(.minutes(3)))
    func `a rule hides at once, can be taken back after a restart, and removes after its delay`()
        throws
    {
        let folder = try ScratchFolder("retention")
        func set(_ limits: String) throws {
            try folder.write("overrides: {red: {\(limits)}}\n", to: "next.yaml")
            try #require(rename(folder.file("next.yaml"), folder.file("overrides.yaml")) == 0)
        }
        // The default retention is 10 days, but the rule keeps the imported series for a year. So the import must not
        // drop their older samples.
        try set("retention: 10d, retention_rules: [{selector: '{job=\"a\"}', period: 1y}]")
        let limits = [
            "--auth-mode", "header", "--limits-overrides-file", folder.file("overrides.yaml"),
        ]
        let engram = try EngramProcess.single(
            limits + ["--compactor-interval", "1s", "--limits-overrides-reload-interval", "1s"]
        )
        let now = Moment.now
        let seconds = [30, 20, 2].map { (days: Int64) in (now - days * Self.day) / 1000 }
        let lines = [#"istio_requests_total{job="a",pod="a"}"#, #"sums{job="a"}"#].flatMap {
            series in
            seconds.map { "\(series) 1 \($0)\n" }
        }
        try folder.write(lines.joined() + "# EOF\n", to: "old.txt")
        for tenant in ["red", "blue"] {
            let store = ["--tenant", tenant, "--data-directory", engram.folder.file("data")]
            let run = try CommandRun(["import", folder.file("old.txt")] + store + limits)
            try #require(run.text.contains("stored 6 samples"), "\(run.text)")
        }
        func visible(_ tenant: String) throws -> Int {
            try engram.queries(tenant: tenant).instant(#"{job="a"}[60d]"#, at: now)
                .reduce(0) { $0 + ($1.values?.count ?? 0) }
        }
        func status(_ words: String...) throws -> String {
            try CommandRun(
                [
                    "status", "retention", "--url", "http://127.0.0.1:\(engram.port)", "--tenant",
                    "red",
                ] + words
            ).text
        }
        func stored() throws -> [String] {
            try engram.send(.get("/api/v1/tenants/bytes")).text.matches(of: /"samples":(\d+)/).map {
                String($0.1)
            }
        }
        try eventually(within: 60, "the imported samples") {
            try visible("red") == 6 && visible("blue") == 6
        }

        let dry = try status("--rules", Self.rules, "--period", "0")
        #expect(
            dry.contains(/pod!=""\} +14d +1 +2 +[1-9]\d*\nall other series +for ever +0 +0 +0/),
            "\(dry)"
        )
        let refused = try status("--rules", "[{selector: up, period: 6m}]")
        #expect(refused.contains("m stands for minutes"), "\(refused)")

        try set("retention_rules: \(Self.rules)")
        try eventually(within: 60, "the hidden samples") { try visible("red") == 4 }
        try eventually(within: 60, "the recorded change") {
            try status().contains(/and removes them from .* on\.\n/)
        }
        #expect(try visible("blue") == 6 && engram.wholeLog.contains("takes_effect_at"))
        let pending = try status("--json")
        engram.killNow()
        try engram.start()
        try eventually(within: 60, "a pass") {
            try !engram.send(.get("/compactor/status")).text.contains(#""last_success":null"#)
        }
        #expect(try status("--json") == pending)
        #expect(try visible("red") == 4 && stored() == ["6", "6"])
        let doctor = [
            "doctor", "--url", "http://127.0.0.1:\(engram.port)", "--data-directory",
            engram.folder.file("data"),
        ]
        let diagnosis = try CommandRun(doctor).text
        #expect(diagnosis.contains("has seen a shorter retention of red, and"), "\(diagnosis)")
        try folder.write("groups: [{name: g, rules: [{record: r, expr: sums}]}]", to: "new.yml")
        for (start, warns) in [(-15, true), (-13, false)] {
            let time = "\(now / 1000 + Int64(start) * 86_400)"
            let run = try CommandRun([
                "rules", "backfill", folder.file("new.yml"), "--url",
                "http://127.0.0.1:\(engram.port)", "--tenant", "red", "--start", time, "--end",
                time,
            ])
            #expect(run.status == 0, "\(run.text)")
            #expect(run.text.contains(/Warning: .*pod!=""\} before/) == warns, "\(run.text)")
        }

        try set("")
        try eventually(within: 60, "the samples that come back") { try visible("red") == 6 }
        #expect(try !status().contains("pending"))
        try eventually(within: 60, "the end of the notice") {
            try !CommandRun(doctor).text.contains("shorter retention")
        }

        // Change the retention, and then save an invalid overrides file. That file may be a failed attempt to undo the
        // change, so the compactor must remove nothing, even after the delay.
        try set("retention_change_delay: 8s, retention_rules: \(Self.rules)")
        try eventually(within: 60, "the second change") {
            try status().contains(/pending: .* on\.\n/)
        }
        try set("retention_rules: [{selector: up, period: 1 year}]")
        try eventually(within: 60, "the end of the delay") { try !status().contains("pending") }
        let passes = Mutex<Set<String>>([])
        try eventually(within: 60, "further passes") {
            let text = try engram.send(.get("/compactor/status")).text
            return passes.withLock {
                $0.formUnion(text.matches(of: /"last_success":[^,}]*/).map { String($0.0) })
                return $0.count > 2
            }
        }
        #expect(try stored() == ["6", "6"])
        #expect(try status("--dry-run", "--start", "-25d").contains(/14d +1 +1 +\d/))

        try set("retention_change_delay: 2s, retention_rules: \(Self.rules)")
        try eventually(within: 60, "the removal") { try stored() == ["6", "4"] }
        let bytes = try engram.queries(tenant: "red").get("/api/v1/cardinality/bytes").text
        #expect(
            bytes.contains(/"istio_requests_total","bytes":\d+,"samples":1\}/)
                && !bytes.contains("blue"),
            "\(bytes)"
        )
        #expect(try visible("red") == 4 && visible("blue") == 6)
    }
}
