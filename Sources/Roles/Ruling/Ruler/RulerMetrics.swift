internal import CoreMetrics
internal import Telemetry

/// Metrics of the evaluation of rules.
struct RulerMetrics {
    private let groups = Gauge(
        label: "engram_rules_groups",
        help: "Rule groups that this process evaluates."
    )
    private let waiting = Gauge(
        label: "engram_rules_groups_waiting",
        help: "Rule groups whose evaluation waits because the cluster did not answer."
    )
    private let quarantined = Gauge(
        label: "engram_rules_groups_set_aside",
        help:
            "Rule groups that are not evaluated because two processes in a row died during their evaluation."
    )
    private let failing = Gauge(
        label: "engram_rules_failing",
        help: "Rules whose last evaluation failed or had to wait."
    )
    let evaluations = Counter(
        label: "engram_rules_evaluations_total",
        help: "Evaluations of rule groups."
    )
    let catchUps = Counter(
        label: "engram_rules_evaluations_made_up_total",
        help: "Evaluations that were late by an interval or more, and were made up for."
    )
    let missed = Counter(
        label: "engram_rules_evaluations_missed_total",
        help: "Evaluations that were too late to be made up for."
    )
    let failures = Counter(
        label: "engram_rules_failures_total",
        help: "Evaluations of single rules that failed."
    )

    func record(_ counts: GroupCounts) {
        groups.record(counts.groups)
        waiting.record(counts.waiting)
        quarantined.record(counts.quarantined)
        failing.record(counts.failingRules)
    }
}
