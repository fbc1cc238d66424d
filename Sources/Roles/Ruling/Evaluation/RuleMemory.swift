internal import MetricsModel
internal import Scheduling
internal import Traffic

/// Charges a group's memory claim for the state of one rule: its alerts, and the series that it has written.
struct RuleMemory: Sendable {
    /// The memory claim of the group; nil if memory is not charged.
    private let claim: MemoryClaim?
    /// The bytes of the other rules of the group.
    private let othersSize: Int

    init(_ claim: MemoryClaim? = nil, besides othersSize: Int = 0) {
        self.claim = claim
        self.othersSize = othersSize
    }

    /// Reserves memory so that the rule's state can have `size` bytes instead of its current size.
    func cover(_ size: Int) throws(RuleFault) {
        do {
            try claim?.cover(othersSize + size)
        } catch {
            throw RuleFault(message: "the result is too large: \(error)")
        }
    }

    /// The memory size in bytes of an alert.
    ///
    /// It includes the alert's `ALERTS` and `ALERTS_FOR_STATE` series, and its copies in the stored state and in
    /// notifications.
    static func size(ofAlert labels: Labels, _ annotations: TextMap) -> Int {
        1024 + 6 * labels.key.count + 4 * annotations.size
    }

    /// The memory size in bytes of the series that a recording rule has written, including their copies in the stored
    /// state.
    static func size(ofRecorded series: some Sequence<Labels>) -> Int {
        series.reduce(0) { $0 + 64 + 2 * $1.key.count }
    }

    static func size(of rule: Rule, _ state: RuleState) -> Int {
        rule.kind == .recording ? size(ofRecorded: state.written) : size(of: state.alerts.alerts)
    }

    static func size(of alerts: [Alert]) -> Int {
        alerts.reduce(0) { $0 + size(ofAlert: $1.labels, $1.annotations) }
    }

    static func size(of group: RuleGroup, _ state: GroupState) -> Int {
        zip(group.rules, state.rules).reduce(state.past?.size ?? 0) { $0 + size(of: $1.0, $1.1) }
    }
}

extension RuleGroup {
    /// The approximate size in bytes of the group in a ruler, with its text, its templates and an empty state.
    package var memorySize: Int {
        rules.reduce(4096 + (objective?.memorySize ?? 0)) { size, rule in
            let fields = (rule.labels + rule.annotations).reduce(0) {
                $0 + 256 + 8 * ($1.name.utf8.count + $1.text.utf8.count)
            }
            return size + 1792 + 4 * (rule.name.utf8.count + rule.expression.utf8.count) + fields
        }
    }
}
