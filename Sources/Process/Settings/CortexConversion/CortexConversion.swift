internal import ClusterInterface
package import ConfigurationText
internal import Limits
internal import YAMLCoding

/// A Cortex or Mimir configuration converted for Engram, with a list of the differences.
package struct CortexConversion: Sendable {
    /// The configuration as YAML.
    package private(set) var configuration = ""
    /// The overrides file as YAML; nil if there was none.
    package private(set) var overrides: String?
    /// The settings that were added to preserve defaults of Cortex or Mimir, such as `limits.maxSeries: 5000000`.
    package private(set) var added: [String] = []
    /// The settings that were dropped or changed, each with its location and the reason.
    package private(set) var leftOut: [String] = []
    /// A note for the operator if the configuration's keys contradict the expected origin; otherwise nil.
    package let originNote: String?

    /// The converted values as text, by Engram key.
    var texts: [String: String] = [:]
    private(set) var relatedKeys: [RelatedKey] = []

    /// The maximum number of keys that are listed in ``leftOut``; a configuration with all keys of Mimir has fewer.
    private static let maximumListedCount = 5000

    private let path: String
    /// The number of dropped keys that ``leftOut`` has no room for.
    private var unlistedCount = 0
    /// The locations of the values that come from the main configuration file, by Engram key.
    private var sources: [String: ValueSource] = [:]
    private var hosts: [String: String] = [:]
    private var ports: [String: String] = [:]
    private var findings = FileFindings()

    /// - Parameters:
    ///   - runtime: The runtime configuration, which has the overrides; nil if there is none.
    ///   - expected: The origin given by the operator; Mimir is assumed instead of Cortex if the file has keys that
    ///     only Mimir has.
    ///   - overridesPath: Where the new overrides file will be.
    /// - Throws: An error if a file is not YAML, or is another kind of file.
    package init(
        of file: File,
        overrides runtime: File?,
        from expected: Origin,
        overridesPath: String
    ) throws(ConfigurationError) {
        path = file.path
        let root = try file.configuration()
        let (origin, note) = Origin.of(root, expected: expected)
        originNote = note
        take(root, below: "")
        takeRelatedKeys()
        noteHiddenPasswords()
        addAddresses(httpPort: origin == .cortex ? "80" : "8080")
        addDefaults(of: origin)
        removeContradictions()
        leftOut += Self.lines(of: findings)
        if let runtime {
            overrides = try convert(runtime)
            set("limits.overridesFile", overridesPath)
        }
        if unlistedCount > 0 { leftOut.append("and \(unlistedCount) more keys") }
        configuration = yaml
    }

    /// Converts the entries of a mapping, and descends into nested mappings until it reaches keys that
    /// ``CortexSetting`` lists.
    ///
    /// - Parameter prefix: The names of the enclosing sections, each followed by a dot.
    private mutating func take(_ node: YAMLNode, below prefix: String) {
        for entry in node.mapping ?? [] { take(entry, below: prefix) }
    }

    private mutating func take(_ entry: YAMLNode.Entry, below prefix: String) {
        // A key whose value is null is not set.
        guard !entry.value.isNull else { return }
        let key = MessageLimits.excerpt(prefix + entry.name)
        if key == "limits" {
            takeLimits(entry.value)
        } else if let setting = CortexSetting.at(key) {
            take(entry, as: setting)
        } else if entry.value.mapping != nil {
            take(entry.value, below: key + ".")
        } else {
            omit(key, entry.position.line, "there is no such setting")
        }
    }

    private mutating func take(_ entry: YAMLNode.Entry, as setting: CortexSetting) {
        let line = entry.position.line
        if case .none(let reason) = setting.fate { return omit(setting.path, line, reason) }
        // An empty string also counts as not set.
        guard let value = expand(entry, at: setting.path, in: path, key: setting.fate.key),
            value.text != ""
        else { return }
        switch setting.fate {
        case .none: return
        case .host(let key): hosts[key] = value.text ?? ""
        case .port(let key): ports[key] = value.text(as: .number) ?? ""
        case .key(let key, let spelling):
            take(value, as: key, spelling, from: setting.path, line: line)
        case .longest(let key):
            let known = texts[key].flatMap { ConfigurationDuration.parse($0) }
            if let known, let new = ConfigurationDuration.parse(value.text ?? ""), new <= known {
                return
            }
            take(value, as: key, from: setting.path, line: line)
        case .fallback, .alertmanagerDiscovery, .clientCertificates:
            relatedKeys.append(RelatedKey(setting: setting, value: value, line: line))
        }
    }

    /// Sets an Engram key to a value from the file, or reports in ``leftOut`` why the value is invalid.
    mutating func take(
        _ value: YAMLNode,
        as key: String,
        _ spelling: CortexSetting.Spelling = CortexSetting.Spelling(),
        from place: String,
        line: Int
    ) {
        guard let text = value.text(as: spelling.form ?? Self.key(named: key).property.form) else {
            return omit(place, line, "expected a single value")
        }
        // Omit a replication factor of 3: it is the default of a cluster, and a single `engram` would refuse it.
        if key == "ring.replicationFactor", text == "3" { return }
        guard spelling.form != .boolean || value.boolean != nil else {
            return omit(place, line, "expected true or false")
        }
        if let reason = set(key, spelling.ours(text)) {
            return omit(place, line, "\(key) does not accept its value: \(reason)")
        }
        sources[key] = .file(path: path, line: line)
    }

    private mutating func takeLimits(_ node: YAMLNode) {
        var reader = LimitsReader(section: "limits", isConverting: true) { name, place in
            .unknownKey(key: place, source: name.source, suggestion: nil)
        }
        for entry in node.mapping ?? [] {
            if CortexSetting.isKnown("limits." + entry.name) {
                take(entry, below: "limits.")
            } else if let entry = expand(
                limit: entry,
                below: "limits",
                in: path,
                isForAllTenants: true
            ) {
                reader.take(LimitsReader.Name(entry, path: path), entry.value, &findings)
            }
        }
        reader.finish(defaults: TenantLimits(), isStrategySet: true, &findings)
        for value in reader.values {
            guard let reason = set("limits." + value.key.name, value.text) else { continue }
            findings.add(
                .invalidValue(
                    key: value.place,
                    value: TenantOverrides.short(value.text),
                    source: value.source,
                    reason: reason
                )
            )
        }
    }

    /// Sets a key if the value is valid for it.
    ///
    /// - Returns: The reason why the value is invalid; nil on success.
    @discardableResult
    mutating func set(_ name: String, _ text: String) -> String? {
        var settings = ServiceSettings(defaultsFor: .distributor)
        do throws(ValueRefusal) {
            try Self.key(named: name).property.assign(text, &settings)
        } catch {
            return error.reason
        }
        texts[name] = text
        return nil
    }

    static func key(named name: String) -> ConfigurationKey {
        guard let key = ConfigurationKey.all.first(where: { $0.name == name }) else {
            preconditionFailure("there is no key \(name)")
        }
        return key
    }

    /// Tells the operator if passwords in Alertmanager URLs are masked in the new file.
    private mutating func noteHiddenPasswords() {
        let key = "rules.alertmanagers"
        guard Self.key(named: key).property.text(settings).contains("***") else { return }
        leftOut.append("\(key): passwords are not copied; write them in place of ***")
    }

    private mutating func addAddresses(httpPort: String) {
        for (key, usual) in [("http.listen", httpPort), ("rpc.listen", "9095")]
        where hosts[key] != nil || ports[key] != nil {
            let host = hosts[key] ?? ""
            let address = (host.contains(":") ? "[\(host)]" : host) + ":" + (ports[key] ?? usual)
            if let reason = set(key, address) { leftOut.append("\(key): \(reason)") }
        }
    }

    /// Adds the defaults of Cortex or Mimir that differ from Engram's.
    private mutating func addDefaults(of origin: Origin) {
        for (key, text) in origin.defaults where texts[key] == nil {
            set(key, text)
            added.append("\(key): \(text)")
        }
    }

    /// Removes values that contradict other settings, because a process of a cluster would refuse to start with them.
    private mutating func removeContradictions() {
        while let error = contradiction, case .contradiction(let key, _, _, _) = error,
            texts.removeValue(forKey: key) != nil
        { leftOut.append(error.description) }
        // If a contradiction remains, it is caused by a default value, which cannot be removed. The operator has to set
        // that key.
        if let contradiction { leftOut.append(contradiction.description) }
    }

    private var contradiction: ConfigurationError? {
        var settings = settings
        if let url = StoreURL("postgres://engram@localhost/engram") { settings.store.url = url }
        for executable in Executable.cluster {
            do throws(ConfigurationError) {
                try Contradictions.check(
                    executable: executable,
                    settings: settings,
                    sources: sources
                )
            } catch {
                return error
            }
        }
        return nil
    }

    /// The converted values, parsed into settings.
    private var settings: ServiceSettings {
        var settings = ServiceSettings(defaultsFor: .distributor)
        for key in ConfigurationKey.all {
            guard let text = texts[key.name] else { continue }
            // This cannot fail, because `set` has validated the value.
            do { try key.property.assign(text, &settings) } catch { continue }
        }
        return settings
    }

    private mutating func convert(_ file: File) throws(ConfigurationError) -> String {
        let defaults = settings.limits
        var reader = OverridesReader(
            path: file.path,
            defaults: defaults,
            isStrategySet: true,
            isConverting: true
        )
        if let root = try file.runtimeConfiguration() {
            reader.read(expandLimits(in: root, below: nil, of: file.path))
        }
        leftOut += Self.lines(of: reader.findings)
        return TenantOverrides(
            defaults: defaults,
            executable: .engram,
            entries: reader.entries,
            policy: reader.policy
        ).yaml()
    }

    /// - Parameter file: The path of the file that has the key; nil for the main configuration file.
    mutating func omit(_ key: String, _ line: Int, _ reason: String, in file: String? = nil) {
        guard leftOut.count < Self.maximumListedCount else {
            unlistedCount += 1
            return
        }
        leftOut.append("\(key) in \(ValueSource.file(path: file ?? path, line: line)): \(reason)")
    }

    private static func lines(of findings: FileFindings) -> [String] {
        let mistakes: [String] =
            switch findings.error {
            case nil: []
            case .several(let mistakes, let count)?:
                mistakes.map(\.description)
                    + (count > mistakes.count ? ["and \(count - mistakes.count) more"] : [])
            case let error?: [error.description]
            }
        return findings.warnings.map(\.description) + mistakes
    }

    private var yaml: String {
        let settings = settings
        var text = "# For a cluster, also set store.url.\n"
        var section = ""
        for key in ConfigurationKey.all where texts[key.name] != nil {
            if key.section != section {
                section = key.section
                text += "\(section):\n"
            }
            text += "  \(key.nameInSection): \(YAMLScalar.text(key.property.text(settings)))\n"
        }
        return text
    }
}
