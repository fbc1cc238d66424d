internal import ClusterInterface
internal import MetricsModel

/// The rules of a simulation.
///
/// Two tenants have the same rules, so their alerts have the same labels. A third one has many alerts.
enum RuleWorkload {
    static let tenants = ["red", "blue"].compactMap { try? TenantID($0) }
    static let flooder = (try? TenantID("flood")) ?? .anonymous
    static let instances = ["0", "1"]
    /// The names of the alerts that fire while `load` of an instance is 1.
    static let alerts = ["Direct", "Recorded"]
    /// The evaluation interval of the groups, in milliseconds.
    static let interval: Int64 = 20_000
    /// The `for` duration of the alerts, in milliseconds.
    static let pendingTime: Int64 = 20_000

    /// How far back rules read, in milliseconds.
    static let lookback: Int64 = 120_000
    /// The tenants' limits, with a short creation grace period.
    ///
    /// Samples that arrived before an ingester started may have timestamps up to one grace period after that start.
    /// During a database outage, the ingester can answer only for later times, so a short period lets it answer sooner.
    static var limits: TenantLimits {
        var limits = TenantLimits()
        limits.creationGracePeriodMilliseconds = 1000
        return limits
    }

    /// All groups; the versions differ in ways that must change nothing.
    static func groups(version: Int) -> [(key: RuleGroupKey, document: String)] {
        let test = version.isMultiple(of: 2) ? "== 1" : "> 0"
        let alert = "for: \(pendingTime)ms, annotations: {version: '\(version)'}"
        var first = [
            "{record: copy, expr: max(clock)}",
            // Reads its own result, so a repeated evaluation gives another value.
            "{record: runs, expr: sum(runs) + 1 or vector(1)}",
            "{record: state, expr: 'last_over_time(load[2m])'}",
            "{alert: Direct, expr: 'last_over_time(load[2m]) \(test)', \(alert)}",
        ]
        if version.isMultiple(of: 3) { first.reverse() }
        let second =
            (version % 4 < 2 ? [] : ["{alert: Recorded, expr: vector(1) > 1}"])
            + ["{alert: Recorded, expr: state == 1, \(alert)}"]
        let flood = (0..<Self.floodCount).map {
            "label_replace(vector(1), \"n\", \"\($0)\", \"\", \"\")"
        }
        return tenants.flatMap { [group("first", of: $0, first), group("second", of: $0, second)] }
            + [
                group(
                    "flood",
                    of: flooder,
                    ["{alert: Flood, expr: '\(flood.joined(separator: " or "))'}"],
                    interval: 60_000
                )
            ]
    }

    /// The number of alerts of the tenant `flooder`.
    ///
    /// Receivers accept these alerts slowly and one by one, so this small number is enough for a flood.
    private static let floodCount = 30

    private static func group(
        _ name: String,
        of tenant: TenantID,
        _ rules: [String],
        interval: Int64 = interval
    ) -> (key: RuleGroupKey, document: String) {
        (
            RuleGroupKey(tenant: tenant, namespace: "simulated", name: name),
            "{name: \(name), interval: \(interval)ms, rules: [\(rules.joined(separator: ", "))]}"
        )
    }
}
