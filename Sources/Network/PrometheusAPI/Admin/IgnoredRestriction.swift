/// Detects unknown parameters whose names suggest that the client wants to restrict a deletion, or only preview it.
///
/// Routes ignore unknown parameters, as in Prometheus, because clients and proxies add their own. But a route that
/// ignored a misspelled `dry_run` or `start` would delete data that the client wants to keep.
enum IgnoredRestriction {
    /// The parameter names that suggest a restriction, in lower case and without punctuation.
    private static let names = [
        "dry", "dryrun", "preview", "match", "matcher", "matchers", "selector", "selectors",
        "extralabel", "extrafilters", "mint", "maxt", "olderthan",
    ]
    /// The words for the ends of a time range, which suggest a restriction if one of the `timeSuffixes` follows.
    private static let bounds = [
        "start", "begin", "from", "since", "after", "min", "end", "stop", "to", "until", "before",
        "max",
    ]
    private static let timeSuffixes = ["", "time", "timestamp", "date"]

    /// Throws a `bad_data` error if the name of an undeclared parameter suggests a restriction.
    ///
    /// - Parameter hint: Tells the client what the route accepts.
    static func refuse(in undeclaredNames: [String], hint: String) throws {
        guard let name = undeclaredNames.first(where: isRestriction) else { return }
        throw APIError(
            .badData,
            "\"\(name.prefix(100))\" is not a parameter, so nothing is deleted; \(hint)"
        )
    }

    private static func isRestriction(_ name: String) -> Bool {
        let letters = name.prefix(100).lowercased().filter(\.isLetter)
        return names.contains(letters)
            || bounds.contains { bound in timeSuffixes.contains { bound + $0 == letters } }
    }
}
