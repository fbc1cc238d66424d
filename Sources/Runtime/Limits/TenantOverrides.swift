package import ClusterInterface
package import ConfigurationText

/// The per-tenant limits from the overrides file and from the overrides API, which takes precedence.
package struct TenantOverrides: Sendable, Equatable {
    /// A machine-readable value of a limit.
    package enum Value: Sendable, Equatable {
        case number(Int)
        case boolean(Bool)
        case text(String)
        case list([String])
        /// Nested lists and objects, as JSON.
        case json(String)
    }

    /// Where a tenant's value of a limit comes from.
    package enum Source: String, Sendable, Equatable {
        /// The configuration of this process, or the built-in default.
        case standard = "default"
        case file
        /// The overrides API.
        case api
        /// The hard limit, which caps a higher value set through the overrides API.
        case hardLimit = "hard_limit"
    }

    /// One limit of a tenant.
    package struct ShownLimit: Sendable, Equatable {
        /// The name of the limit, in the spelling of Cortex.
        package var name: String
        package var value: Value
        package var source: Source
    }

    /// The limits of one tenant.
    package struct Entry: Sendable, Equatable {
        /// All limits of the tenant, defaults included.
        var limits: TenantLimits
        /// The names of the limits that are overridden for the tenant, such as `lateWindow`.
        var names: Set<String>
        /// The sources of the limits that are not from the file.
        var sources: [String: Source] = [:]
    }

    /// One tenant's overrides from the store, as far as this version of Engram understands them.
    struct Stored: Sendable, Equatable {
        var version: Int64
        /// Valid values as text, by name of the limit.
        var texts: [String: String]
    }

    /// A stored limit whose value exceeds its hard limit.
    struct CappedLimit: Sendable, Hashable {
        var tenant: String
        /// The name of the limit, in the spelling of Cortex.
        var name: String
        /// The value in the store, as text.
        var stored: String
        /// The value in force, as text.
        var applied: String
    }

    /// The limits of tenants that have no entry.
    package let defaults: TenantLimits
    /// The contents of the overrides file, kept to detect a change of the file; nil if there is no file.
    let content: [UInt8]?
    let policy: OverridesPolicy
    /// Warnings about settings in the file that may not do what its author expects.
    package let warnings: [ConfigurationWarning]
    /// Errors in the limits of individual tenants; nil if there are none.
    ///
    /// A tenant with such an error keeps its previous limits.
    let mistakes: ConfigurationError?
    /// The entries from the file, by tenant.
    private let fileEntries: [String: Entry]
    /// The entries in force, by tenant.
    private(set) var entries: [String: Entry]
    /// The overrides from the store, by tenant.
    private(set) var stored: [String: Stored] = [:]
    let executable: Executable

    /// - Parameters:
    ///   - content: The bytes that the entries were read from.
    ///   - entries: The entries from the file; by default, no tenant has limits of its own.
    package init(
        defaults: TenantLimits,
        executable: Executable,
        content: [UInt8]? = nil,
        entries: [String: Entry] = [:],
        policy: OverridesPolicy = OverridesPolicy(),
        warnings: [ConfigurationWarning] = [],
        mistakes: ConfigurationError? = nil
    ) {
        self.defaults = defaults
        self.executable = executable
        self.content = content
        self.policy = policy
        self.warnings = warnings
        self.mistakes = mistakes
        fileEntries = entries
        self.entries = entries
    }

    /// The limits that the file has for a tenant.
    func fileEntry(of tenant: String) -> Entry? { fileEntries[tenant] }

    /// Whether `self` and `other` have the same tenant entries and the same policy from the overrides file.
    func hasSameFile(as other: TenantOverrides) -> Bool {
        fileEntries == other.fileEntries && policy == other.policy
    }

    /// The version of a tenant's stored overrides; 0 if there are none.
    package func storedVersion(of tenant: String) -> Int64 { stored[tenant]?.version ?? 0 }

    /// Applies a tenant's overrides from the store on top of those from the file.
    ///
    /// - Parameter new: nil if the store has nothing for the tenant.
    mutating func setStored(_ new: Stored?, of tenant: String) {
        stored[tenant] = new
        combine(tenant)
    }

    /// Carries the stored overrides over after the file has been reloaded.
    ///
    /// - Parameter earlier: The overrides before the change.
    package mutating func takeStored(of earlier: TenantOverrides) {
        stored = earlier.stored
        for tenant in stored.keys { combine(tenant) }
    }

    private mutating func combine(_ tenant: String) {
        guard let own = stored[tenant], !own.texts.isEmpty else {
            entries[tenant] = fileEntries[tenant]
            return
        }
        var entry = fileEntries[tenant] ?? Entry(limits: defaults, names: [])
        for key in LimitKey.all {
            guard let text = own.texts[key.name] else { continue }
            let limit = policy.exceeded(by: text, key, of: tenant)
            do throws(ValueRefusal) {
                try key.property.assign(limit ?? text, &entry.limits)
            } catch {
                preconditionFailure("the checked value \"\(text)\" of \(key.name): \(error.reason)")
            }
            entry.names.insert(key.name)
            entry.sources[key.name] = limit == nil ? .api : .hardLimit
        }
        entries[tenant] = entry
    }

    /// The stored limits that a hard limit caps, ordered by tenant.
    var cappedLimits: [CappedLimit] {
        let affected = entries.filter { $0.value.sources.values.contains(.hardLimit) }
        var capped: [CappedLimit] = []
        for (tenant, entry) in affected.sorted(by: { $0.key < $1.key }) {
            for key in LimitKey.all where entry.sources[key.name] == .hardLimit {
                capped.append(
                    CappedLimit(
                        tenant: tenant,
                        name: key.definition.externalName,
                        stored: stored[tenant]?.texts[key.name] ?? "",
                        applied: key.property.text(entry.limits)
                    )
                )
            }
        }
        return capped
    }

    /// The complete limits of each tenant that has overrides.
    package var limits: [String: TenantLimits] { entries.mapValues(\.limits) }

    /// The complete limits of a tenant; nil if it has no overrides.
    package func limits(of tenant: String) -> TenantLimits? { entries[tenant]?.limits }

    /// Formats the overrides of individual tenants in the syntax of the overrides file.
    ///
    /// A value that is not from the file is marked with a YAML comment. Limits that other executables use are included,
    /// because one file serves every process of a cluster.
    ///
    /// - Parameters:
    ///   - onlyDifferences: Omits values that equal the default of this process.
    ///   - names: The spelling of the names.
    package func yaml(onlyDifferences: Bool = false, names: LimitNames = .own) -> String {
        var text = ""
        for (tenant, entry) in entries.sorted(by: { $0.key < $1.key }) {
            var lines = ""
            for key in LimitKey.all where entry.names.contains(key.name) {
                let value = key.property.text(entry.limits)
                guard !onlyDifferences || value != key.property.text(defaults) else { continue }
                lines += "    \(names.name(of: key)): \(YAMLScalar.text(value))"
                lines += comment(on: key, of: tenant, entry) + "\n"
            }
            guard !lines.isEmpty else { continue }
            text += "  \(YAMLScalar.text(tenant)):\n" + lines
        }
        return (text.isEmpty ? "overrides: {}\n" : "overrides:\n" + text) + policy.yaml(names)
    }

    /// Formats the default limits that this executable uses as the `limits` section of the configuration.
    package func defaultsYAML(names: LimitNames = .own) -> String {
        "limits:\n"
            + LimitKey.all.filter { $0.executables.contains(executable) }.map { key in
                "  \(names.name(of: key)): \(YAMLScalar.text(key.property.text(defaults)))\n"
            }.joined()
    }

    private func comment(on key: LimitKey, of tenant: String, _ entry: Entry) -> String {
        switch entry.sources[key.name] {
        case .api: "  # overrides API, version \(storedVersion(of: tenant))"
        case .hardLimit:
            "  # hard limit; version \(storedVersion(of: tenant)) of the overrides API has more"
        case nil, .standard, .file: ""
        }
    }

    /// The limits of a tenant, with the names that Cortex gives them.
    ///
    /// The result includes the limits that this executable uses, and all limits that are overridden for the tenant. Any
    /// other limit is omitted, because this process does not know its default in other executables.
    ///
    /// - Parameter onlyOverrides: Omits the limits that are not overridden for the tenant.
    package func values(of tenant: String, onlyOverrides: Bool) -> [ShownLimit] {
        let entry = entries[tenant] ?? Entry(limits: defaults, names: [])
        return LimitKey.all.compactMap { key in
            let isUsed = !onlyOverrides && key.executables.contains(executable)
            let isSet = entry.names.contains(key.name)
            guard isUsed || isSet else { return nil }
            return ShownLimit(
                name: key.definition.externalName,
                value: Self.value(of: key, key.property.text(entry.limits)),
                source: entry.sources[key.name] ?? (isSet ? .file : .standard)
            )
        }
    }

    /// Converts the valid text of a limit to a machine-readable value.
    static func value(of key: LimitKey, _ text: String) -> Value {
        switch key.property.form {
        case .structure: .json(text)
        case .list: .list(text.split(separator: ",").map(String.init))
        case .boolean: .boolean(text == "true")
        case .number: Int(text).map(Value.number) ?? .text(text)
        case .text, .size, .duration: .text(text)
        }
    }
}
