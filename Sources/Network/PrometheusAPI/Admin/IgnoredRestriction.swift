internal import ConfigurationText
internal import MetricsModel

/// Detects parameters that are meant to restrict a deletion, or only to preview it, but would have no effect.
///
/// Routes ignore unknown parameters, as in Prometheus, because clients and proxies add their own. But a route that
/// ignored a misspelled `dry_run` or `start` would delete data that the client wants to keep.
enum IgnoredRestriction {
    /// The parameter names that suggest a restriction, in lower case and without punctuation.
    private static let names = [
        "dry", "preview", "simulate", "noop", "match", "matcher", "matchers", "selector",
        "selectors", "extralabel", "extrafilters", "mint", "maxt", "olderthan",
    ]
    /// The words for the ends of a time range, which suggest a restriction if one of the `timeSuffixes` follows.
    private static let bounds = [
        "start", "begin", "from", "since", "after", "min", "end", "stop", "to", "until", "before",
        "max",
    ]
    private static let timeSuffixes = ["", "time", "timestamp", "date"]
    /// The parameter names with which a client may try to choose the tenant.
    private static let tenantNames = ["tenant", "tenantid", "orgid", "xscopeorgid"]
    /// The earliest time that a value must have to count as a timestamp rather than as a plain number.
    ///
    /// It is in the year 2001, in milliseconds since the Unix epoch.
    private static let earliestTime: Int64 = 1_000_000_000_000

    /// Throws a `bad_data` error if an undeclared parameter suggests a restriction, or names another tenant.
    ///
    /// - Parameter hint: Tells the client what the route accepts.
    static func refuse(
        in parameters: QueryParameterReader,
        of tenant: TenantID,
        hint: String
    ) throws {
        for (name, value) in parameters.undeclared {
            // A name begins with `amp;` if `&` was sent as `&amp;`.
            let letters = name.prefix(100).trimmingPrefix("amp;").lowercased().filter(\.isLetter)
            let isOtherTenant =
                tenantNames.contains(letters) && !value.isEmpty && value != tenant.name
            guard isOtherTenant || isRestriction(letters, value: value) else { continue }
            throw APIError(
                .badData,
                "\"\(name.prefix(100))\" is not a parameter, so nothing is deleted; "
                    + (isOtherTenant ? "the tenant of this request is \(tenant.name)" : hint)
            )
        }
    }

    /// Throws a `bad_data` error if `end` is a past time in a smaller unit than seconds.
    ///
    /// Such a time is far in the future if it is read as seconds, so it would not limit the deletion.
    static func refuseWrongUnit(ofEnd end: String?, now: Int64) throws {
        guard let number = end.flatMap({ Double($0) }) else { return }
        let units: [(name: String, perMillisecond: Double)] = [
            ("milliseconds", 1), ("microseconds", 1e3), ("nanoseconds", 1e6),
        ]
        for unit in units {
            let time = number / unit.perMillisecond
            guard time >= Double(earliestTime), time < Double(now) else { continue }
            throw APIError.badParameter(
                "end",
                "the time is in \(unit.name), but must be in seconds"
            )
        }
    }

    /// - Parameter letters: The name of the parameter, in lower case and without punctuation.
    private static func isRestriction(_ letters: String, value: String) -> Bool {
        // A name merely contains the word if a JSON body is read as a form.
        if letters.contains("dryrun") || names.contains(letters) { return true }
        if bounds.contains(where: { bound in timeSuffixes.contains { bound + $0 == letters } }) {
            return true
        }
        switch Suggestion.closest(to: letters, among: ["dryrun", "start", "end"]) {
        case nil: return false
        case "dryrun": return true
        // Many short names, such as `env` and `id`, resemble `end`. So the value must be a timestamp too.
        default: return TimeParameter.milliseconds(value) ?? 0 >= earliestTime
        }
    }
}
