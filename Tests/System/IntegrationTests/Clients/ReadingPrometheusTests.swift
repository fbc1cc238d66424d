import MetricsModel
import ProcessSupport
import RemoteWrite
import TestSupport
import Testing

extension IntegrationTests {
    @Suite struct ReadingPrometheusTests {}
}

/// A Prometheus that reads back what is stored here, and cannot send the header with the tenant.
extension IntegrationTests.ReadingPrometheusTests {
    private static let month: Int64 = 30 * 86_400_000
    private static let step: Int64 = 1_800_000

    @Test(.enabled(if: PrometheusProcess.isInstalled, "prometheus is not installed"))
    func `Prometheus answers from a month of samples, and scrapes the newest ones`() throws {
        let engram = try EngramProcess.single(["--auth-mode", "header"])
        let now = Moment.now
        let times = Array(stride(from: now - Self.month, through: now, by: Int(Self.step)))
        var request = WriteRequestEncoder()
        for job in ["a", "b"] {
            request.add(
                ["__name__": "up", "job": job, "instance": "i"],
                times.enumerated().map { Sample(timestamp: $1, value: Double($0 % 7)) }
            )
        }
        let stored = try engram.send(.push(request.compressed(), path: "/t/team/api/v1/push"))
        #expect(stored.status == 204, "\(stored.text)")
        try engram.flush()

        try checkPromtool("http://127.0.0.1:\(engram.port)/t/team/prometheus", at: now)
        let prometheus = try PrometheusProcess(
            targets: [],
            jobs: [
                """
                {job_name: federate, honor_labels: true, metrics_path: /t/team/federate, \
                params: {"match[]": ['up{job="a"}']}, \
                static_configs: [{targets: ["127.0.0.1:\(engram.port)"]}]}
                """
            ],
            readingFrom: "http://127.0.0.1:\(engram.port)/t/team/prometheus/api/v1/read"
        )
        try prometheus.start()
        for query in [
            "count_over_time(up{job=~\"a|b\"}[31d])", "sum_over_time(up{job=\"b\"}[31d])",
            "up{job=\"a\"} offset 3w",
        ] {
            let expected = try engram.queries(tenant: "team").instant(query, at: now)
            #expect(!expected.isEmpty)
            #expect(try prometheus.queries.instant(query, at: now) == expected, "\(query)")
        }
        try eventually(within: 60, "federation: \(prometheus.log)", every: 0.3) {
            let scraped = "scrape_samples_scraped{job=\"federate\"} == 1"
            return try !prometheus.queries.instant(scraped, at: Moment.now).isEmpty
        }
    }

    private func checkPromtool(_ url: String, at now: Int64) throws {
        let times = ["--start", "\(now / 1000 - 86_400)", "--end", "\(now / 1000)"]
        for (arguments, expected) in [
            (["query", "instant", url, "count(last_over_time(up[1h]))"], "=> 2"),
            (
                ["query", "range", "--step", "30m"] + times + [url, "last_over_time(up[1h])"],
                "job=\"a\""
            ),
            (["query", "series", "--match", "up"] + times + [url], "job=\"b\""),
            (["query", "labels"] + times + [url, "job"], "a\nb"),
        ] {
            let answer = try Command.run(["promtool"] + arguments)
            #expect(answer.contains(expected), "\(arguments): \(answer)")
        }
    }
}
