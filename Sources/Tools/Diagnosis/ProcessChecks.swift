internal import HashRing

/// Finds the problems of a process from its `/ready` and `/metrics` responses.
struct ProcessChecks {
    private let report: ProcessReport
    private var name: String { report.name }
    private var metrics: MetricsPage { report.metrics }
    /// The current time in seconds since the Unix epoch.
    private let now: Double

    private static let diskPage = "docs/operation/operations.md#a-disk-is-full"

    init(_ report: ProcessReport, now: Double) {
        self.report = report
        self.now = now
    }

    var problems: [Problem] {
        [state, hiddenMetrics, store, flushes ?? unstored, memory, clock, limits, retention]
            .compactMap(\.self)
            + certificates + sharedSeries + RuleChecks(report, now: now).problems
            + BucketChecks.problems(report)
    }

    // MARK: State

    /// The problem that keeps the process from being fully operational; nil if there is none.
    ///
    /// If there are several such problems, only the first one that is found is returned.
    private var state: Problem? {
        if let failure = report.failure { return unreachable(failure) }
        let reasons = report.reasons.joined(separator: "; ")
        if metrics["engram_ingester_wal_failed"] == 1 {
            return Problem(
                .critical,
                "\(name) cannot write its log and refuses writes: \(reasons).",
                remedy: "Make room on its disk; then it accepts writes again by itself.",
                page: Self.diskPage
            )
        }
        switch report.state {
        case .readOnly:
            return Problem(
                .notice,
                "\(name) is READONLY: it accepts no writes.",
                remedy: "An operator has set it; POST /ingester/mode?mode=ACTIVE ends it.",
                page: "docs/operation/operations.md#scale-down"
            )
        case .leaving:
            return Problem(
                .notice,
                "\(name) is LEAVING: it flushes its samples and then leaves the ring.",
                remedy: "Do not stop another ingester before it has left.",
                page: "docs/operation/operations.md#scale-down"
            )
        default: return reasons.isEmpty ? nil : unready(reasons)
        }
    }

    private func unreachable(_ failure: String) -> Problem {
        let (severity, text, remedy): (Problem.Severity, String, String) =
            switch (report.kind, report.isStopped) {
            case (.single, _):
                (
                    .critical, "cannot be examined",
                    "Start it, or name its address with --url or --http-listen."
                )
            case (_, false):
                (.notice, "cannot be examined", "Run engram doctor on a machine that reaches it.")
            case (.ingester, true): (.warning, "does not run", "Start it again with its disk.")
            case (.other, true):
                (
                    .warning, "does not run",
                    "Start it again. If it is gone for good, it is forgotten after ring.heartbeatTimeout."
                )
            }
        return Problem(
            severity,
            "\(name) \(text): \(failure).",
            remedy: remedy,
            page: "docs/operation/operations.md#see-what-runs"
        )
    }

    private var hiddenMetrics: Problem? {
        guard report.metricsStatus != 200 else { return nil }
        return Problem(
            .notice,
            "\(name) does not show its metrics: /metrics answers with status \(report.metricsStatus).",
            remedy: "Pass an access token for all tenants with the scope read: --token-file FILE.",
            page: "docs/operation/access.md#access-tokens"
        )
    }

    /// The number of seconds that startup may take before it causes a warning.
    private static let startPatience = 600.0

    private func unready(_ reasons: String) -> Problem {
        let uptime = metrics["process_start_time_seconds"].map { now - $0 } ?? .infinity
        // A reason such as "writes fail: …" or "queries fail: …" means that ingesters are missing, so do not report it
        // as a normal part of startup.
        let isStarting = uptime < Self.startPatience && !reasons.contains(" fail: ")
        return Problem(
            isStarting ? .notice : .warning,
            "\(name) is not ready: \(reasons).",
            remedy: isStarting
                ? "It started \(Words.span(seconds: uptime)) ago; wait until it is ready."
                : "Look at the other problems, and at its log.",
            page: "docs/operation/operations.md#see-what-runs"
        )
    }

    private var store: Problem? {
        guard metrics["engram_store_up"] == 0 else { return nil }
        return Problem(
            .critical,
            "\(name) cannot use the database.",
            remedy: "Its log says why: it does not reach the server, or refuses a former primary.",
            page: "docs/operation/operations.md#the-database-is-away"
        )
    }

    // MARK: Samples in memory

    private var flushes: Problem? {
        guard let since = metrics["engram_ingester_flushes_failing_since_timestamp_seconds"] else {
            return earlierFlushes
        }
        guard since > 0 else { return nil }
        let labels = metrics.series("engram_ingester_flush_error_info").first?.labels ?? [:]
        let tenant = labels["tenant"].map { " of tenant \($0)" } ?? ""
        return Problem(
            .critical,
            "\(name) has failed to flush samples\(tenant) for \(Words.span(seconds: now - since))"
                + (labels["error"].map { ": \($0)." } ?? "."),
            remedy: "Remove the cause; it tries again by itself. Do not delete its disk.",
            page: "docs/alerts.md#engramflushesfail"
        )
    }

    /// Reports failed flushes if the process runs an earlier version of Engram, which exposes only a failure counter.
    private var earlierFlushes: Problem? {
        let count = Words.whole(metrics["engram_ingester_flush_failures_total"] ?? 0)
        guard count > 0, unstored == nil else { return nil }
        return Problem(
            .notice,
            "\(name) has had \(Words.count(count, "failure")) of flushes, "
                + "and its version does not say whether they still fail.",
            remedy: "Look at its log.",
            page: "docs/alerts.md#engramflushesfail"
        )
    }

    /// The age in seconds at which unflushed samples are a problem.
    ///
    /// A two-hour window is flushed minutes after its end, so unflushed samples are normally not much older than 2 h.
    private static let unstoredLimit = 4 * 3600.0

    private var unstored: Problem? {
        guard let oldest = metrics["engram_ingester_oldest_unstored_timestamp_seconds"], oldest > 0,
            now - oldest > Self.unstoredLimit
        else { return nil }
        let age = Words.span(seconds: now - oldest)
        return Problem(
            .critical,
            "\(name) has samples of \(age) ago that are in no block.",
            remedy:
                "Unless it has just started, look for failed flushes in its log. Do not delete its disk.",
            page: "docs/alerts.md#engramsamplesnotstored"
        )
    }

    private var memory: Problem? {
        guard let size = metrics["engram_ingester_memory_bytes"],
            let limit = metrics["engram_ingester_memory_limit_bytes"], limit > 0,
            size >= 0.9 * limit
        else { return nil }
        return Problem(
            size < limit ? .warning : .critical,
            "The samples in memory of \(name) have \(Words.whole(size / limit * 100)) % of their limit"
                + (size < limit ? "." : ", so it refuses writes."),
            remedy: "Start more ingesters, or raise ingester.maxMemory.",
            page: "docs/alerts.md#engrammemorynearlimit"
        )
    }

    // MARK: Resource limits and mismatches

    private static let clockLimit = 5.0

    private var clock: Problem? {
        guard let offset = metrics["engram_store_clock_offset_seconds"],
            abs(offset) >= Self.clockLimit
        else { return nil }
        let span = Words.span(seconds: abs(offset))
        return Problem(
            .warning,
            "The clocks of \(name) and of the database differ by \(span).",
            remedy: "Let NTP set the clocks of both machines.",
            page: "docs/operation/operations.md#clocks"
        )
    }

    private var limits: Problem? {
        let tenants = Words.whole(metrics["engram_overrides_store_refused_tenants"] ?? 0)
        let isFileRefused = metrics["engram_overrides_reload_failed"] == 1
        guard tenants > 0 || isFileRefused else { return nil }
        return Problem(
            .warning,
            isFileRefused
                ? "\(name) refuses its overrides file and uses the limits from before."
                : "\(name) does not understand the stored limits of \(Words.count(tenants, "tenant")) and ignores them.",
            remedy: "Its log says which limit is wrong.",
            page: "docs/operation/limits.md#the-overrides-file"
        )
    }

    private var retention: Problem? {
        let changes = metrics.values(
            "engram_compactor_retention_change_timestamp_seconds",
            by: "tenant"
        ).filter { $0.1 > now }
        guard let first = changes.map(\.1).min() else { return nil }
        return Problem(
            .notice,
            "\(name) has seen a shorter retention of \(Words.list(changes.map(\.0).sorted())), "
                + "and begins to remove samples in \(Words.span(seconds: first - now)).",
            remedy: "If that is not meant, take the change back; engram status retention shows it.",
            page: "docs/operation/retention.md"
        )
    }

    /// Warn this many seconds before a certificate expires; automatic renewal would have replaced it by then.
    private static let certificateNotice = 48 * 3600.0

    private var certificates: [Problem] {
        ["rpc", "http"].compactMap { port in
            guard let end = metrics["engram_\(port)_tls_certificate_not_after_seconds"],
                end - now < Self.certificateNotice
            else { return nil }
            let span = Words.span(seconds: abs(end - now))
            return Problem(
                end < now ? .critical : .warning,
                "The certificate of \(name) for \(port.uppercased()) "
                    + (end < now ? "ended \(span) ago." : "ends in \(span)."),
                remedy: "Replace its files; no restart is needed.",
                page: "docs/operation/tls.md#rotate-certificates"
            )
        }
    }

    /// Reports a problem if the processes run different versions of Engram.
    static func versions(of reports: [ProcessReport]) -> [Problem] {
        var names: [String: [String]] = [:]
        for report in reports {
            for series in report.metrics.series("engram_build_info") {
                names[series.labels["version"] ?? "", default: []].append(report.name)
            }
        }
        guard names.count > 1 else { return [] }
        let list = names.sorted { $0.key < $1.key }.map { "\($0.key) on \(Words.list($0.value))" }
        return [
            Problem(
                .notice,
                "Different versions run: \(list.joined(separator: ", ")).",
                remedy: "Finish the upgrade.",
                page: "docs/operation/upgrade.md"
            )
        ]
    }

    private var sharedSeries: [Problem] {
        metrics.series("engram_distributor_shared_series").map { series in
            // Keep only printable ASCII, because a tenant chose the attribute name and it is printed to a terminal.
            let attribute = String(
                decoding: (series.labels["attribute"] ?? "").utf8.filter { 0x20..<0x7f ~= $0 },
                as: UTF8.self
            )
            let separation =
                attribute.isEmpty
                ? "Give each process its own service.instance.id."
                : "Add \(attribute) to limits.otelPromoteResourceAttributes."
            return Problem(
                .warning,
                "Several senders write to one series of the tenant \(series.labels["tenant"] ?? ""), so its rates are wrong; "
                    + "/api/v1/discarded of \(name) names it.",
                remedy: series.labels["senders"] == "jobs"
                    ? "Let short jobs send deltas, or enable the feature use-start-timestamps."
                    : separation,
                page: "docs/guides/otlp.md#names-and-labels"
            )
        }
    }
}
