import HashRing
import Testing

@testable import Diagnosis

@Suite struct ProcessChecksTests {
    private static let now = 1_800_000_000.0

    private func problems(
        _ metrics: String = "",
        state: MemberState? = .active,
        reasons: [String] = [],
        failure: String? = nil
    ) -> [Problem] {
        let report = ProcessReport(
            name: "i1",
            kind: state.map { .ingester($0) } ?? .single,
            failure: failure,
            reasons: reasons,
            metrics: MetricsPage(metrics)
        )
        return ProcessChecks(report, now: Self.now).problems
    }

    @Test func `a shared series is a problem that names the attribute`() {
        let found = problems(
            #"engram_distributor_shared_series{attribute="process.pid",tenant="a"} 1"#
        )
        #expect(found.map(\.remedy) == ["Add process.pid to limits.otelPromoteResourceAttributes."])
    }

    @Test func `an ingester with good figures has no problem`() {
        let page = """
            # HELP engram_store_up 1 while the store answers.
            engram_store_up 1
            engram_ingester_wal_failed 0
            engram_ingester_memory_bytes 100
            engram_ingester_memory_limit_bytes 1000
            engram_ingester_oldest_unstored_timestamp_seconds 1799993000
            engram_store_clock_offset_seconds -0.02
            engram_rpc_tls_certificate_not_after_seconds 1.8005e+09
            engram_ingester_flush_failures_total 7
            engram_ingester_flushes_failing_since_timestamp_seconds 0
            engram_rules_failures_total 7
            engram_rules_failing 0
            engram_rules_alerts_waiting{webhook="http://w"} 3
            engram_rules_alerts_sent_total{webhook="http://w"} 9
            engram_rules_alert_failures_total{webhook="http://w"} 7
            engram_rules_alerts_failing_since_timestamp_seconds{webhook="http://w"} 0
            engram_overrides_reload_failed 0
            engram_overrides_store_refused_tenants 0
            """
        #expect(problems(page) == [])
    }

    @Test(
        arguments: [
            ("engram_store_up 0", .critical, "i1 cannot use the database."),
            (
                "engram_ingester_oldest_unstored_timestamp_seconds 1799980000", .critical,
                "i1 has samples of 5 h ago that are in no block."
            ),
            (
                "engram_ingester_memory_bytes 95\nengram_ingester_memory_limit_bytes 100", .warning,
                "The samples in memory of i1 have 95 % of their limit."
            ),
            (
                "engram_ingester_memory_bytes 100\nengram_ingester_memory_limit_bytes 100",
                .critical,
                "The samples in memory of i1 have 100 % of their limit, so it refuses writes."
            ),
            (
                "engram_store_clock_offset_seconds -9", .warning,
                "The clocks of i1 and of the database differ by 9 s."
            ),
            (
                "engram_rpc_tls_certificate_not_after_seconds 1800086400", .warning,
                "The certificate of i1 for RPC ends in 24 h."
            ),
            (
                "engram_http_tls_certificate_not_after_seconds 1799999940", .critical,
                "The certificate of i1 for HTTP ended 60 s ago."
            ),
            (
                "engram_overrides_reload_failed 1", .warning,
                "i1 refuses its overrides file and uses the limits from before."
            ),
            (
                "engram_overrides_store_refused_tenants 2", .warning,
                "i1 does not understand the stored limits of 2 tenants and ignores them."
            ),
            (
                #"""
                engram_ingester_flushes_failing_since_timestamp_seconds 1799999920
                engram_ingester_flush_error_info{error="no room for \"pages\"\nat all",tenant="red"} 1
                """#, .critical,
                #"i1 has failed to flush samples of tenant red for 80 s: no room for "pages" at all."#
            ),
            (
                "engram_ingester_flush_failures_total 2", .notice,
                "i1 has had 2 failures of flushes, and its version does not say whether they still fail."
            ),
            (
                """
                engram_rules_alerts_waiting{alertmanager="http://am"} 26
                engram_rules_alerts_failing_since_timestamp_seconds{alertmanager="http://am"} 1799999900
                """, .critical,
                "i1 has not delivered alerts to the Alertmanager http://am for 100 s: 26 alerts wait."
            ),
            (
                """
                engram_rules_alerts_waiting{webhook="http://w"} 1
                engram_rules_alerts_sent_total{webhook="http://w"} 5
                engram_rules_alert_failures_total{webhook="http://w"} 4
                """, .critical,
                "i1 has not delivered alerts to the webhook http://w: 1 alert waits."
            ),
            (
                #"engram_rules_alerts_waiting{alertmanager="http://typo"} 2"#, .warning,
                "i1 has not delivered alerts to the Alertmanager http://typo: 2 alerts wait."
            ),
            (
                #"engram_rules_alerts_dropped_timestamp_seconds{webhook="http://w"} 1799999920"#,
                .critical,
                "i1 has dropped alerts for the webhook http://w, last 80 s ago."
            ),
            ("engram_rules_failing 1", .warning, "i1 cannot evaluate 1 rule."),
            (
                "engram_rules_failures_total 3", .warning,
                "i1 has failed in 3 evaluations of rules, and its version does not say whether they still fail."
            ),
            (
                "engram_rules_groups_waiting 2", .warning,
                "i1 postpones 2 rule groups, because ingesters or the database do not answer."
            ),
            (
                "engram_rules_groups_set_aside 1", .warning,
                "i1 has set aside 1 rule group, during whose evaluation a process died twice."
            ),
            (
                "engram_rules_refused_files 1", .warning,
                "i1 refuses 1 rule file and uses the rules from before."
            ),
        ] as [(String, Problem.Severity, String)]
    )
    func `each figure that is wrong is a problem`(
        metrics: String,
        severity: Problem.Severity,
        text: String
    ) {
        let found = problems(metrics)
        #expect(found.map(\.text) == [text])
        #expect(found.map(\.severity) == [severity])
    }

    @Test(arguments: ["NaN", "+Inf", "-Inf", "1e300", "-1e300", "0", "x"])
    func `no figure is too strange`(value: String) {
        let names = [
            "engram_store_up", "engram_ingester_oldest_unstored_timestamp_seconds",
            "engram_ingester_memory_bytes", "engram_ingester_memory_limit_bytes",
            "engram_store_clock_offset_seconds", "engram_rpc_tls_certificate_not_after_seconds",
            "engram_overrides_store_refused_tenants", "process_start_time_seconds",
        ]
        let page = names.map { "\($0) \(value)" }.joined(separator: "\n")
        #expect(problems(page, reasons: ["log: damaged"]).count <= names.count)
    }

    @Test func `the state has one problem, the most special one`() {
        #expect(
            problems("engram_ingester_wal_failed 1", state: .readOnly, reasons: ["log: disk full"])
                .map(\.text) == ["i1 cannot write its log and refuses writes: log: disk full."]
        )
        #expect(
            problems(state: .readOnly, reasons: ["ingester: read-only"]).map(\.text) == [
                "i1 is READONLY: it accepts no writes."
            ]
        )
        #expect(problems(state: .leaving).map(\.severity) == [.notice])
        #expect(
            problems(failure: "cannot connect").map(\.text) == [
                "i1 cannot be examined: cannot connect."
            ]
        )
        #expect(problems(state: nil, failure: "cannot connect").map(\.severity) == [.critical])
        let hidden = ProcessReport(name: "i1", kind: .ingester(.active), metricsStatus: 401)
        #expect(
            ProcessChecks(hidden, now: Self.now).problems.map(\.text) == [
                "i1 does not show its metrics: /metrics answers with status 401."
            ]
        )
    }

    @Test func `a process whose port refuses connections does not run`() {
        let found = problems(failure: "cannot connect to a:1: connection refused")
        #expect(
            found.map(\.text) == ["i1 does not run: cannot connect to a:1: connection refused."]
        )
        #expect(found.map(\.remedy) == ["Start it again with its disk."])
    }

    @Test func `hidden metrics are named beside another problem`() {
        let report = ProcessReport(name: "i1", kind: .ingester(.readOnly), metricsStatus: 403)
        #expect(ProcessChecks(report, now: Self.now).problems.count == 2)
    }

    @Test func `an error cannot send commands to the terminal`() {
        #expect(problems(failure: "a\u{1B}[2J").map(\.text) == ["i1 cannot be examined: a [2J."])
    }

    @Test func `a long start is a warning`() {
        let reasons = ["ingester: replaying the log"]
        let short = problems("process_start_time_seconds 1799999970", reasons: reasons)
        #expect(short.map(\.severity) == [.notice])
        #expect(short.first?.remedy == "It started 30 s ago; wait until it is ready.")
        let long = problems("process_start_time_seconds 1799990000", reasons: reasons)
        #expect(long.map(\.severity) == [.warning])
    }

    @Test func `different versions are noticed`() {
        let reports = ["0.4", "0.5", "0.5"].enumerated().map { number, version in
            ProcessReport(
                name: "i\(number)",
                metrics: MetricsPage("engram_build_info{version=\"\(version)\"} 1")
            )
        }
        #expect(
            ProcessChecks.versions(of: reports).map(\.text) == [
                "Different versions run: 0.4 on i0, 0.5 on i1 and i2."
            ]
        )
        #expect(ProcessChecks.versions(of: Array(reports[1...])) == [])
    }

    @Test(arguments: [
        ("http://0.0.0.0:9020", "10.0.0.1:9021", "http://10.0.0.1:9020"),
        ("https://host:9020", "10.0.0.1:9021", "https://host:9020"),
        ("http://127.0.0.1:9020", "127.0.0.1:9021", "http://127.0.0.1:9020"),
        // A remote ingester's loopback address is not used, because on the doctor's machine it may belong to another
        // process.
        ("http://127.0.0.1:9020", "10.0.0.1:9021", nil), ("", "10.0.0.1:9021", nil),
    ])
    func `pages are read where the ingester is reached`(http: String, rpc: String, url: String?) {
        let member = RingMember(
            instance: "i",
            address: rpc,
            httpAddress: http,
            state: .active,
            tokens: []
        )
        #expect(ProcessTarget.address(of: member) == url)
    }
}
