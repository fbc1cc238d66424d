internal import ClusterInterface
internal import ConfigurationText

/// The limits that the overrides API may change, and their maximum values: the sections `api_allowed_limits`,
/// `hard_limits` and `hard_overrides` of the overrides file.
package struct OverridesPolicy: Sendable, Equatable {
    /// Names of the limits that may be changed.
    var allowed: Set<String> = []
    /// The hard limits for all tenants, as text, keyed by limit name.
    var hardLimits: [String: String] = [:]
    /// The hard limits of individual tenants, which take precedence over `hardLimits`.
    var hardOverrides: [String: [String: String]] = [:]

    /// Returns the hard limit if a tenant's value exceeds it, and nil otherwise.
    ///
    /// For retention rules, the result is the rules with their periods capped at the hard limit.
    ///
    /// - Parameter text: A valid value of the limit.
    func exceeded(by text: String, _ key: LimitKey, of tenant: String) -> String? {
        if key.name == LimitKey.retentionRules { return shortened(rules: text, of: tenant) }
        guard let limit = hardOverrides[tenant]?[key.name] ?? hardLimits[key.name],
            let greatest = Self.magnitude(limit, key), let value = Self.magnitude(text, key)
        else { return nil }
        return value > greatest ? limit : nil
    }

    /// Returns the retention rules with each period capped at the hard limit for `retention`.
    ///
    /// The result is nil if no period exceeds that limit.
    private func shortened(rules text: String, of tenant: String) -> String? {
        let type = SettingType<[RetentionRule]>.retentionRules
        guard let limit = hardOverrides[tenant]?["retention"] ?? hardLimits["retention"],
            let greatest = ConfigurationDuration.parse(limit)?.milliseconds,
            let rules = try? type.parse(text)
        else { return nil }
        let shortened = RetentionPolicy(rules: rules, period: 0).limited(to: greatest).rules
        return shortened == rules ? nil : type.format(shortened)
    }

    /// Formats the policy as sections of the overrides file; empty if nothing is set.
    func yaml(_ names: LimitNames) -> String {
        var text = ""
        if !hardLimits.isEmpty {
            text +=
                names.section("hardLimits") + ":\n" + Self.lines(hardLimits, names, indent: "  ")
        }
        let tenants = hardOverrides.filter { !$0.value.isEmpty }.sorted { $0.key < $1.key }
        if !tenants.isEmpty { text += names.section("hardOverrides") + ":\n" }
        for (tenant, limits) in tenants {
            text += "  \(YAMLScalar.text(tenant)):\n" + Self.lines(limits, names, indent: "    ")
        }
        let allowed = LimitKey.all.filter { self.allowed.contains($0.name) }
            .map { names.name(of: $0) }
        if !allowed.isEmpty {
            text += names.section("apiAllowedLimits")
            text += ": [" + allowed.joined(separator: ", ") + "]\n"
        }
        return text
    }

    private static func lines(
        _ texts: [String: String],
        _ names: LimitNames,
        indent: String
    ) -> String {
        LimitKey.all.compactMap { key in
            texts[key.name].map { "\(indent)\(names.name(of: key)): \(YAMLScalar.text($0))\n" }
        }.joined()
    }

    /// Converts a number or duration to a comparable integer; a 0 that means "unlimited" becomes `Int64.max`.
    private static func magnitude(_ text: String, _ key: LimitKey) -> Int64? {
        let value =
            key.property.form == .duration
            ? ConfigurationDuration.parse(text)?.milliseconds : Int64(text)
        return value == 0 && key.definition.isUnlimitedAtZero ? .max : value
    }
}
