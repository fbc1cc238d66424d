internal import Glibc
internal import MetricsModel
internal import Querying

/// A wildcard pattern for tenants, such as `~team-*|infra`.
///
/// The leading tilde marks the text as a pattern; no tenant name can begin with a tilde. The pattern is not a regular
/// expression, so that matching is cheap whatever a client sends.
struct TenantPattern {
    private static let maximumSize = 256
    private static let matchesPerSlice = 256

    private let text: String
    private let alternatives: [String]

    /// Parses a pattern; nil if the text is not a pattern.
    init?(_ text: String) throws {
        guard text.utf8.first == UInt8(ascii: "~") else { return nil }
        guard (2...Self.maximumSize).contains(text.utf8.count) else {
            throw APIError(.badData, "a pattern of tenants has 2 to \(Self.maximumSize) bytes")
        }
        self.text = text
        // Check that each alternative is a valid tenant name. A valid name may contain `*`, but no other character that
        // is special to `fnmatch`, so `*` is the only wildcard.
        alternatives = try text.dropFirst().split(separator: "|").map {
            try TenantID(String($0)).name
        }
    }

    func tenants(among known: [TenantID], visible: [LabelMatcher]) async throws -> TenantSet {
        var found: [TenantID] = []
        // Yield regularly to let other requests run. Per-tenant scheduling does not cover this loop, because the
        // tenants of the request are not known yet.
        let sliceSize = Self.matchesPerSlice / max(1, alternatives.count)
        for (index, tenant) in known.enumerated() {
            if index > 0, index.isMultiple(of: sliceSize) {
                await Task.yield()
                try Task.checkCancellation()
            }
            if alternatives.contains(where: { fnmatch($0, tenant.name, 0) == 0 }) {
                found.append(tenant)
            }
        }
        guard !found.isEmpty else {
            throw APIError(
                .badData,
                "no tenant matches \(text); in a pattern, * stands for any text, as in ~team-*"
            )
        }
        var tenants = try TenantSet(found, visible: visible)
        tenants.isFromPattern = true
        return tenants
    }
}
