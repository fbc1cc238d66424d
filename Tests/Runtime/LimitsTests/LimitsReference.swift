import ClusterInterface
import ConfigurationText

@testable import Limits

/// The generated tables of `docs/operation/limits.md`; the text around them is written by hand.
enum LimitsReference {
    /// Puts the tables between their markers: a line `<!-- table: NAME -->` before, and `<!-- end -->` after.
    static func updating(_ page: String) -> String {
        var lines: [Substring] = []
        var isInTable = false
        for line in page.split(separator: "\n", omittingEmptySubsequences: false) {
            if line == "<!-- end -->" { isInTable = false }
            if !isInTable { lines.append(line) }
            guard let table = tables.first(where: { line == "<!-- table: \($0.name) -->" }) else {
                continue
            }
            lines += table.rows.map { Substring("| " + $0.joined(separator: " | ") + " |") }
            isInTable = true
        }
        return lines.joined(separator: "\n")
    }

    private static var tables: [(name: String, rows: [[String]])] {
        [("limits", limits), ("unused", unused), ("refusals", refusals)]
    }

    private static var limits: [[String]] {
        let head = ["Limit", "Default", "Default in Cortex", "Other names", "Used by"]
        return [head, head.map { _ in "---" }]
            + LimitKey.all.map { key in
                let standard = key.property.text(TenantLimits())
                return [
                    "[`\(key.name)`](../reference/configuration.md#limits\(key.name.lowercased()))",
                    ["", "[]", "{}"].contains(standard) ? "none" : "`\(standard)`",
                    key.definition.cortexDefault.map { "`\($0)`" } ?? "",
                    key.definition.names.dropFirst().map { "`\($0)`" }.joined(separator: ", "),
                    key.definition.roles.map(\.rawValue).joined(separator: ", "),
                ]
            }
    }

    private static var unused: [[String]] {
        let head = ["In Cortex or Mimir", "Why it has no effect"]
        return [head, head.map { _ in "---" }]
            + UnusedLimit.reasons.map { reason, names in
                let names = names.split(whereSeparator: \.isWhitespace).map { "`\($0)`" }
                return [names.joined(separator: ", "), reason]
            }
    }

    private static var refusals: [[String]] {
        let head = ["Limit", "`reason`"]
        return [head, head.map { _ in "---" }]
            + LimitKey.all.filter { !$0.definition.refusals.isEmpty }.map { key in
                let reasons = key.definition.refusals.map { "`\($0)`" }
                return ["`\(key.name)`", reasons.joined(separator: ", ")]
            }
    }
}
