internal import CHashing
internal import MetricsModel
internal import Traffic

/// Identifies a version of a group's definition, so that changes are detected even after a restart or in another
/// process.
struct GroupVersion: Sendable, Equatable, Codable {
    /// A hash of all fields and rules of the group.
    let digest: String
    /// When the group was written to the store, by the store's clock; nil for a group from a file.
    let storedAt: Int64?

    init(_ group: RuleGroup, storedAt: Int64?) {
        var parts = [group.interval, group.queryOffset].map { $0.map { "\($0)" } ?? "" }
        parts += ["\(group.limit)"] + group.sourceTenants.map(\.name)
        for rule in group.rules {
            parts += [rule.kind.rawValue, rule.name, rule.expression]
            parts += ["\(rule.pendingTime)", "\(rule.keepFiringTime)", "\(rule.labels.count)"]
            parts += (rule.labels + rule.annotations).flatMap { [$0.name, $0.text] }
        }
        if let objective = group.objective {
            parts += [
                "\(objective.target)", "\(objective.period ?? 0)", objective.calendar.zone,
                objective.labels.description,
            ]
        }
        digest = Self.digest(of: parts)
        self.storedAt = storedAt
    }

    static func digest(of parts: [String]) -> String {
        var bytes: [UInt8] = []
        for part in parts {
            bytes += part.utf8
            bytes.append(0xFF)
        }
        return String(engram_xxh3_64(bytes, bytes.count), radix: 16)
    }
}
