internal import AlertSending

/// Finds problems with the rules and alerts of a process, based on its metrics.
struct RuleChecks {
    private let name: String
    private let metrics: MetricsPage
    /// The current time in seconds since the Unix epoch.
    private let now: Double

    private static let rulesPage = "docs/guides/rules.md#see-what-rules-do"
    private static let whereToLook =
        "Its log, the page Alerts and /prometheus/api/v1/rules name them with their errors."

    init(_ report: ProcessReport, now: Double) {
        name = report.name
        metrics = report.metrics
        self.now = now
    }

    var problems: [Problem] {
        undelivered + dropped + [failing, waiting, quarantined, refusedFiles].compactMap(\.self)
    }

    /// A problem for each Alertmanager or webhook to which alerts are not being delivered.
    private var undelivered: [Problem] {
        let failingSince = metrics.series("engram_rules_alerts_failing_since_timestamp_seconds")
        let failures = metrics.series("engram_rules_alert_failures_total")
        let sent = metrics.series("engram_rules_alerts_sent_total")
        let waiting = metrics.series("engram_rules_alerts_waiting")
        var receivers = waiting.map(\.labels)
        receivers += failingSince.map(\.labels).filter { !receivers.contains($0) }
        return receivers.compactMap { labels in
            func value(_ series: [MetricsPage.Series]) -> Double? {
                series.first { $0.labels == labels }?.value
            }
            let (count, since) = (Words.whole(value(waiting) ?? 0), value(failingSince))
            // A non-empty queue alone is not a failure, because alerts also wait briefly for a healthy receiver.
            // Delivery counts as failing if the process reports the time at which the failures began. Earlier versions
            // of Engram lack that metric, so for them a failed request together with waiting alerts counts as failing.
            //
            // Also report a receiver that has waiting alerts but has never accepted one, even if no failure is counted.
            // This happens, for example, while the first lookup of its host name is still running.
            let isFailing = since.map { $0 > 0 } ?? (count > 0 && value(failures) ?? 0 > 0)
            guard isFailing || (count > 0 && value(sent) ?? 0 == 0) else { return nil }
            let receiver = Self.receiver(labels["webhook"], labels["alertmanager"])
            let span = since.flatMap { $0 > 0 ? " for \(Words.span(seconds: now - $0))" : nil }
            return Problem(
                isFailing ? .critical : .warning,
                "\(name) has not delivered alerts to \(receiver)\(span ?? ""): "
                    + "\(Words.count(count, "alert")) \(count == 1 ? "waits" : "wait").",
                remedy:
                    "The log has the tenant and the error. Make sure that it runs, is found, and takes alerts of each tenant.",
                page: "docs/alerts.md#engramalertsnotsent"
            )
        }
    }

    /// A problem for each receiver for which alerts were dropped in the last hour.
    private var dropped: [Problem] {
        metrics.series("engram_rules_alerts_dropped_timestamp_seconds")
            .filter { $0.value > 0 && now - $0.value < 3600 }.map { series in
                let receiver = Self.receiver(
                    series.labels["webhook"],
                    series.labels["alertmanager"]
                )
                return Problem(
                    .critical,
                    "\(name) has dropped alerts for \(receiver), last \(Words.span(seconds: now - series.value)) ago.",
                    remedy: "Its log has the tenant and the reason.",
                    page: "docs/alerts.md#engramalertsdropped"
                )
            }
    }

    private static func receiver(_ webhook: String?, _ alertmanager: String?) -> String {
        webhook.map { "the webhook \($0)" } ?? "the Alertmanager \(alertmanager ?? "")"
    }

    private var failing: Problem? {
        guard metrics["engram_rules_failing"] == nil else {
            return problem("engram_rules_failing", "rule", remedy: Self.whereToLook) {
                "\(name) cannot evaluate \($0)."
            }
        }
        return problem("engram_rules_failures_total", "evaluation", remedy: Self.whereToLook) {
            "\(name) has failed in \($0) of rules, and its version does not say whether they still fail."
        }
    }

    private var waiting: Problem? {
        problem(
            "engram_rules_groups_waiting",
            "rule group",
            remedy: "Bring back the ingesters or the database; no new alert of these fires before."
        ) { "\(name) postpones \($0), because ingesters or the database do not answer." }
    }

    private var quarantined: Problem? {
        problem(
            "engram_rules_groups_set_aside",
            "rule group",
            remedy: Self.whereToLook + " Any change of a group brings it back."
        ) { "\(name) has set aside \($0), during whose evaluation a process died twice." }
    }

    private var refusedFiles: Problem? {
        problem(
            "engram_rules_refused_files",
            "rule file",
            remedy: "Its log and engram rules check say what is wrong."
        ) { "\(name) refuses \($0) and uses the rules from before." }
    }

    /// Returns a warning if the value of `metric` is above 0.
    ///
    /// - Parameter text: Builds the message from a count with its noun, such as "2 rules".
    private func problem(
        _ metric: String,
        _ noun: String,
        remedy: String,
        text: (String) -> String
    ) -> Problem? {
        let count = Words.whole(metrics[metric] ?? 0)
        guard count > 0 else { return nil }
        return Problem(
            .warning,
            text(Words.count(count, noun)),
            remedy: remedy,
            page: Self.rulesPage
        )
    }
}
