internal import ClusterInterface
internal import MetricsModel
internal import PromQL

/// One entry in the response of `/api/v1/admin/tsdb/deletions`.
struct ListedDeletion: Decodable {
    var number: Int64
    var phase: SeriesDeletion.Phase
    var selectors: [String]
    /// The first time to delete, in seconds since the Unix epoch; nil if the range has no start.
    var start: Double?
    /// The last time to delete, in seconds since the Unix epoch.
    var end: Double

    /// The deletions of the list that are pending, and so also delete samples that are written now.
    static func pending(in list: [ListedDeletion]) throws -> DeletionRules {
        let deletions = list.filter { $0.phase == .ordered }.map { entry in
            SeriesDeletion(
                // `DeletionRules` ignores the tenant, so any tenant will do.
                tenant: .anonymous,
                number: entry.number,
                selectors: entry.selectors,
                range: TimeRange(
                    start: entry.start.flatMap(milliseconds) ?? .min,
                    end: milliseconds(entry.end).map { $0 + 1 } ?? .max
                )
            )
        }
        return try DeletionRules(deletions) { try Parser.parseSelector($0).matchers }
    }

    private static func milliseconds(_ seconds: Double) -> Int64? {
        Int64(exactly: (seconds * 1000).rounded())
    }
}
