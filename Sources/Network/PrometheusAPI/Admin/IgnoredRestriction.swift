internal import ConfigurationText
internal import MetricsModel

/// Detects parameters that are meant to restrict or preview a removal of samples, but would have no effect.
///
/// Routes ignore unknown parameters, as in Prometheus, because clients and proxies add their own. But a route that
/// ignored a misspelled `dry_run` or `start` would delete data that the client wants to keep. A dry run that
/// ignored a misspelled `retention_rules` would report on a policy other than the one that the client is about to set.
enum IgnoredRestriction {
    /// What a route does, which decides the parameters that it must not silently ignore.
    enum Action {
        case deletion
        /// Shows the retention policy in force.
        case retentionReport
        /// Counts what a proposed retention policy would remove.
        case retentionDryRun
    }

    /// The parameter names that suggest a restriction, in lower case and without punctuation.
    private static let names = [
        "match", "matcher", "matchers", "selector", "selectors", "extralabel", "extrafilters",
        "mint", "maxt", "olderthan",
    ]
    /// The parameter names that ask for a preview.
    private static let previewNames = ["dry", "preview", "simulate", "noop"]
    /// The parameter names that suggest a retention policy, although they do not resemble `retention`.
    private static let policyNames = ["rule", "rules", "period", "policy"]
    /// The words for the ends of a time range, which suggest a restriction if one of the `timeSuffixes` follows.
    private static let bounds = [
        "start", "begin", "from", "since", "after", "min", "end", "stop", "to", "until", "before",
        "max",
    ]
    private static let timeSuffixes = ["", "time", "timestamp", "date"]
    /// The parameter names with which a client may try to choose the tenant.
    private static let tenantNames = ["tenant", "tenantid", "orgid", "xscopeorgid"]
    /// The earliest plausible timestamp, in milliseconds since the Unix epoch; it is in the year 2001.
    ///
    /// A parameter value that stands for an earlier time is taken to be a plain number.
    private static let earliestTime: Int64 = 1_000_000_000_000

    /// Throws a `bad_data` error if an undeclared parameter seems meant to restrict a deletion, or names another tenant.
    ///
    /// - Parameter hint: Tells the client what the route accepts.
    static func refuse(
        in parameters: QueryParameterReader,
        of tenant: TenantID,
        hint: String
    ) throws {
        guard let (name, advice) = first(in: parameters, of: tenant, for: .deletion, hint: hint)
        else { return }
        throw APIError(.badData, "\"\(name)\" is not a parameter, so nothing is deleted; \(advice)")
    }

    /// Returns a warning if an undeclared parameter seems meant to change a report, or names another tenant.
    ///
    /// A report changes nothing, so a warning is enough.
    ///
    /// - Parameter hint: Tells the client what the route accepts.
    static func warnings(
        in parameters: QueryParameterReader,
        of tenant: TenantID,
        for action: Action,
        hint: String
    ) -> [String] {
        guard let (name, advice) = first(in: parameters, of: tenant, for: action, hint: hint) else {
            return []
        }
        return ["\"\(name)\" is not a parameter, so it is ignored; \(advice)"]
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

    /// The first undeclared parameter that seems meant to change the action, with advice for the client.
    private static func first(
        in parameters: QueryParameterReader,
        of tenant: TenantID,
        for action: Action,
        hint: String
    ) -> (name: Substring, advice: String)? {
        for (name, value) in parameters.undeclared {
            // A name begins with `amp;` if `&` was sent as `&amp;`.
            let letters = name.prefix(100).trimmingPrefix("amp;").lowercased().filter(\.isLetter)
            if tenantNames.contains(letters), !value.isEmpty, value != tenant.name {
                return (name.prefix(100), "the tenant of this request is \(tenant.name)")
            }
            if changes(action, letters, value: value) { return (name.prefix(100), hint) }
        }
        return nil
    }

    /// Whether a parameter seems meant to change what the action does.
    ///
    /// - Parameter letters: The name of the parameter, in lower case and without punctuation.
    private static func changes(_ action: Action, _ letters: String, value: String) -> Bool {
        switch action {
        case .deletion: isPreview(letters) || isRestriction(letters, value: value)
        case .retentionReport: isPolicy(letters)
        case .retentionDryRun: isPolicy(letters) || isRestriction(letters, value: value)
        }
    }

    private static func isPreview(_ letters: String) -> Bool {
        // Also look inside the name, because a JSON body that is read as a form becomes one long parameter name.
        letters.contains("dryrun") || previewNames.contains(letters)
            || Suggestion.closest(to: letters, among: ["dryrun"]) != nil
    }

    private static func isRestriction(_ letters: String, value: String) -> Bool {
        if names.contains(letters) { return true }
        if bounds.contains(where: { bound in timeSuffixes.contains { bound + $0 == letters } }) {
            return true
        }
        guard Suggestion.closest(to: letters, among: ["start", "end"]) != nil else { return false }
        // Many short names, such as `env` and `id`, resemble `end`. So the value must be a timestamp too.
        return TimeParameter.milliseconds(value) ?? 0 >= earliestTime
    }

    private static func isPolicy(_ letters: String) -> Bool {
        // Ignore `retention_change_delay`, which decides when a policy takes effect, not what the policy removes.
        guard letters != "retentionchangedelay" else { return false }
        return letters.contains("retention") || policyNames.contains(letters)
            || Suggestion.closest(to: letters, among: ["retention", "retentionrules"]) != nil
    }
}
