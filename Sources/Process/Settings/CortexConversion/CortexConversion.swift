internal import ClusterInterface
package import ConfigurationText
internal import Limits
internal import YAMLCoding

/// The configuration of Cortex or Mimir as Engram needs it, with a list of what is different.
package struct CortexConversion: Sendable {
    /// A file that is read.
    package struct File: Sendable {
        /// For messages.
        package var path: String
        package var bytes: [UInt8]

        package init(path: String, bytes: [UInt8]) {
            self.path = path
            self.bytes = bytes
        }
    }

    /// Which of the two has written the files; their defaults differ.
    package enum Origin: Sendable {
        case cortex
        case mimir

        /// Limits that protect a tenant's neighbours there without being set, by their names here.
        var guards: [String: String] {
            switch self {
            case .cortex:
                // What Engram accepts out of order, and its exemplars, harm no other tenant.
                LimitKey.all.filter { !["lateWindow", "maxExemplars"].contains($0.name) }
                    .reduce(into: [:]) { $0[$1.name] = $1.definition.cortexDefault }
            case .mimir:
                [
                    "ingestionRate": "10000", "ingestionBurstSize": "200000",
                    "ingestionRateStrategy": "global", "maxGlobalSeries": "150000",
                    "maxLabelNamesPerSeries": "30", "maxOutstandingRequestsPerTenant": "100",
                    "haMaxClusters": "100", "maxRulesPerRuleGroup": "20", "maxRuleGroups": "70",
                ]
            }
        }
    }

    /// The configuration as YAML.
    package private(set) var configuration = ""
    /// The overrides file as YAML; nil if there was none.
    package private(set) var overrides: String?
    /// Keys that the files did not have, with the values that are defaults there: `limits.maxSeries: 5000000`.
    package private(set) var added: [String] = []
    /// What was left out or has another value, with its place and the reason.
    package private(set) var leftOut: [String] = []

    /// Most keys that are listed in ``leftOut``; a configuration with all keys of Mimir has fewer.
    private static let maximumListedCount = 5000

    private let path: String
    /// Keys that were left out, and that ``leftOut`` has no room for.
    private var unlistedCount = 0
    /// The values, as text, by key.
    private var texts: [String: String] = [:]
    /// Where these values come from, as far as they are in the first file.
    private var sources: [String: ValueSource] = [:]
    private var hosts: [String: String] = [:]
    private var ports: [String: String] = [:]
    private var findings = FileFindings()

    /// - Parameters:
    ///   - runtime: The runtime configuration, which has the overrides; nil if there is none.
    ///   - overridesPath: Where the new overrides file will be.
    /// - Throws: An error if a file is not YAML.
    package init(
        of file: File,
        overrides runtime: File?,
        from origin: Origin,
        overridesPath: String
    ) throws(ConfigurationError) {
        path = file.path
        if let root = try YAMLFile.document(in: file.bytes, path: file.path) {
            guard root.mapping != nil else {
                throw .fileMalformed(path: file.path, reason: "expected sections with keys")
            }
            take(root, below: "")
        }
        if unlistedCount > 0 { leftOut.append("and \(unlistedCount) more keys") }
        addAddresses(httpPort: origin == .cortex ? "80" : "8080")
        addDefaults(of: origin)
        removeContradictions()
        leftOut += Self.lines(of: findings)
        if let runtime {
            overrides = try convert(runtime)
            set("limits.overridesFile", overridesPath)
        }
        configuration = yaml
    }

    /// Follows a mapping down to the keys that have a fate.
    ///
    /// - Parameter prefix: The names above, each with a dot after it.
    private mutating func take(_ node: YAMLNode, below prefix: String) {
        // A key whose value is null is not set.
        for entry in node.mapping ?? [] where !entry.value.isNull {
            let key = MessageLimits.excerpt(prefix + entry.name)
            if key == "limits" {
                takeLimits(entry.value)
            } else if let setting = CortexSetting.at(key) {
                take(setting, entry.value, entry.position.line)
            } else if entry.value.mapping != nil {
                take(entry.value, below: key + ".")
            } else {
                leaveOut(key, entry.position.line, "there is no such setting")
            }
        }
    }

    private mutating func take(_ setting: CortexSetting, _ value: YAMLNode, _ line: Int) {
        switch setting.fate {
        case .none(let reason): leaveOut(setting.path, line, reason)
        case .host(let key): hosts[key] = value.text ?? ""
        case .port(let key): ports[key] = value.text(as: .number) ?? ""
        case .key(let key, let spelling):
            let ours = ConfigurationKey.all.first { $0.name == key }
            guard let text = value.text(as: spelling.form ?? ours?.property.form ?? .text) else {
                return leaveOut(setting.path, line, "expected a single value")
            }
            // The default of a cluster, and `engram` would refuse it.
            if key == "ring.replicationFactor", text == "3" { return }
            guard !text.contains("${") else {
                let variable = ours?.environmentVariable
                let reason = "files have no variables; set \(variable ?? key) in the environment"
                return leaveOut(setting.path, line, reason)
            }
            guard spelling.form != .boolean || value.boolean != nil else {
                return leaveOut(setting.path, line, "expected true or false")
            }
            sources[key] = .file(path: path, line: line)
            if let reason = set(key, spelling.ours(text)) {
                leaveOut(setting.path, line, "\(key) does not accept its value: \(reason)")
            }
        }
    }

    private mutating func takeLimits(_ node: YAMLNode) {
        var reader = LimitsReader(section: "limits", isConverting: true) { name, place in
            .unknownKey(key: place, source: name.source, suggestion: nil)
        }
        for entry in node.mapping ?? [] {
            reader.take(LimitsReader.Name(entry, path: path), entry.value, &findings)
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

    /// Sets a key to a value, if it accepts it.
    ///
    /// - Returns: Why it does not; nil if it does.
    @discardableResult
    private mutating func set(_ name: String, _ text: String) -> String? {
        guard let key = ConfigurationKey.all.first(where: { $0.name == name }) else {
            preconditionFailure("there is no key \(name)")
        }
        var settings = ServiceSettings(defaultsFor: .distributor)
        do throws(ValueRefusal) {
            try key.property.assign(text, &settings)
        } catch {
            return error.reason
        }
        texts[name] = text
        return nil
    }

    private mutating func addAddresses(httpPort: String) {
        for (key, usual) in [("http.listen", httpPort), ("rpc.listen", "9095")]
        where hosts[key] != nil || ports[key] != nil {
            let host = hosts[key] ?? ""
            let address = (host.contains(":") ? "[\(host)]" : host) + ":" + (ports[key] ?? usual)
            if let reason = set(key, address) { leftOut.append("\(key): \(reason)") }
        }
    }

    /// Writes down what Cortex or Mimir do without being told, and Engram does not.
    private mutating func addDefaults(of origin: Origin) {
        let limits = LimitKey.all.compactMap { limit in
            origin.guards[limit.name].map { ("limits." + limit.name, $0) }
        }
        let others = [("auth.mode", "header"), ("querier.tenantFederation", "false")]
        for (key, text) in others + limits where texts[key] == nil {
            set(key, text)
            added.append("\(key): \(text)")
        }
    }

    /// Removes values that no process of a cluster would start with.
    private mutating func removeContradictions() {
        while let error = contradiction, case .contradiction(let key, _, _, _) = error,
            texts.removeValue(forKey: key) != nil
        { leftOut.append(error.description) }
        // One that is left concerns a default, which the operator has to change.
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

    /// All values in the form that processes have.
    private var settings: ServiceSettings {
        var settings = ServiceSettings(defaultsFor: .distributor)
        for key in ConfigurationKey.all {
            guard let text = texts[key.name] else { continue }
            // It was accepted before.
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
        let root = try YAMLFile.document(
            in: file.bytes,
            path: file.path,
            limits: TenantOverrides.yamlLimits
        )
        if let root { reader.read(root) }
        leftOut += Self.lines(of: reader.findings)
        return TenantOverrides(
            defaults: defaults,
            executable: .engram,
            entries: reader.entries,
            policy: reader.policy
        ).yaml()
    }

    private mutating func leaveOut(_ key: String, _ line: Int, _ reason: String) {
        guard leftOut.count < Self.maximumListedCount else {
            unlistedCount += 1
            return
        }
        leftOut.append("\(key) in \(ValueSource.file(path: path, line: line)): \(reason)")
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
