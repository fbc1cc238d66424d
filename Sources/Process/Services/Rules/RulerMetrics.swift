internal import CoreMetrics
internal import Ruling

/// Metrics of the evaluation of rules.
struct RulerMetrics {
    /// `engram_rules_groups`.
    private let groups = Gauge(label: "engram_rules_groups")
    /// `engram_rules_groups_waiting`: for the cluster.
    private let waiting = Gauge(label: "engram_rules_groups_waiting")
    /// `engram_rules_groups_set_aside`: after deaths of processes.
    private let setAside = Gauge(label: "engram_rules_groups_set_aside")
    /// `engram_rules_failing`: single rules, by their last evaluation.
    private let failing = Gauge(label: "engram_rules_failing")
    /// `engram_rules_evaluations_total`: of groups.
    let evaluations = Counter(label: "engram_rules_evaluations_total")
    /// `engram_rules_evaluations_made_up_total`: those that were late by an interval or more.
    let madeUp = Counter(label: "engram_rules_evaluations_made_up_total")
    /// `engram_rules_evaluations_missed_total`: those that were too late to be made up for.
    let missed = Counter(label: "engram_rules_evaluations_missed_total")
    /// `engram_rules_failures_total`: of single rules.
    let failures = Counter(label: "engram_rules_failures_total")

    func record(_ counts: GroupCounts) {
        groups.record(counts.groups)
        waiting.record(counts.waiting)
        setAside.record(counts.setAside)
        failing.record(counts.failingRules)
    }
}
