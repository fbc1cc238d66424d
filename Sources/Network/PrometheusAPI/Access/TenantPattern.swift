internal import Glibc
internal import MetricsModel
internal import Querying

/// Tenants as in `~team-*|infra`; no tenant's name can begin with the tilde.
///
/// It is no regular expression, so that its cost is small whatever a client sends.
struct TenantPattern {
    private static let maximumSize = 256

    private let text: String
    private let alternatives: [String]

    /// nil if the text is no pattern.
    init?(_ text: String) throws {
        guard text.utf8.first == UInt8(ascii: "~") else { return nil }
        guard (2...Self.maximumSize).contains(text.utf8.count) else {
            throw APIError(.badData, "a pattern of tenants has 2 to \(Self.maximumSize) bytes")
        }
        self.text = text
        // Of the characters of tenants, only the star means something to `fnmatch`.
        alternatives = try text.dropFirst().split(separator: "|").map {
            try TenantID(String($0)).name
        }
    }

    func tenants(among known: [TenantID], visible: [LabelMatcher]) throws -> TenantSet {
        let found = known.filter { tenant in
            alternatives.contains { fnmatch($0, tenant.name, 0) == 0 }
        }
        guard !found.isEmpty else {
            throw APIError(
                .badData,
                "no tenant matches \(text); in a pattern, * stands for any text, as in ~team-*"
            )
        }
        return try TenantSet(found, visible: visible)
    }
}
