package import ClusterInterface
package import ConfigurationText
package import YAMLCoding

/// Reads the sections of an overrides file, and collects all mistakes in the file.
///
/// The section `overrides` maps each tenant to its limit names and values. The other sections say what the overrides
/// API may change; see ``OverridesPolicy``.
package struct OverridesReader {
    /// The sections; raw values are their names.
    private enum Section: String, CaseIterable {
        case overrides
        case hardOverrides
        case hardLimits
        case apiAllowedLimits

        /// The accepted names of the section: Engram's spelling and Cortex's.
        var names: [String] {
            switch self {
            case .overrides: [rawValue]
            case .hardOverrides: [rawValue, "hard_overrides"]
            case .hardLimits: [rawValue, "hard_limits"]
            case .apiAllowedLimits: [rawValue, "api_allowed_limits"]
            }
        }

        /// The sections of Cortex and Mimir that have no effect in Engram, each with a text that names Engram's
        /// alternative.
        static let unused = [
            "ingester_limits": "`ingester.maxMemory` is the limit of an ingester",
            "distributor_limits": "`distributor.maxInflightRequests` is the limit of a distributor",
            "multi_kv_config": "the ring is in the database",
            "ingester_stream_chunks_when_using_blocks": "ingesters always send chunks",
        ]
    }

    private let path: String
    private let defaults: TenantLimits
    private let isStrategySet: Bool
    private let isConverting: Bool
    /// The overrides of each tenant; invalid values are omitted.
    package private(set) var entries: [String: TenantOverrides.Entry] = [:]
    /// Tenants with a mistake in their limits.
    private(set) var refusedTenants: Set<String> = []
    package private(set) var policy = OverridesPolicy()
    package private(set) var findings = FileFindings()
    /// The number of errors that affect only individual tenants.
    private var tenantMistakes = 0
    private var sections: Set<Section> = []

    /// - Parameters:
    ///   - path: The path of the file, for messages.
    ///   - defaults: The limits that a tenant has if the file does not say otherwise.
    ///   - isStrategySet: Whether the configuration sets the ingestion rate strategy.
    ///   - isConverting: Whether a Cortex or Mimir file is being converted for Engram; see ``LimitsReader``.
    package init(
        path: String,
        defaults: TenantLimits,
        isStrategySet: Bool,
        isConverting: Bool = false
    ) {
        self.path = path
        self.isConverting = isConverting
        self.defaults = defaults
        self.isStrategySet = isStrategySet
    }

    /// Whether the whole file is refused, because it has an error outside the entries of individual tenants.
    var isRefused: Bool { findings.mistakeCount > tenantMistakes }

    package mutating func read(_ root: YAMLNode) {
        for (name, node) in pairs(of: root, "the file") {
            guard let section = Section.allCases.first(where: { $0.names.contains(name.text) })
            else {
                noteUnknownSection(name)
                continue
            }
            guard sections.insert(section).inserted else {
                findings.add(.repeatedKey(key: section.rawValue, source: name.source))
                continue
            }
            switch section {
            case .overrides: readOverrides(node, name.text)
            case .hardOverrides:
                for (tenant, node) in tenants(node, name.text) {
                    policy.hardOverrides[tenant] = hardLimits(node, "\(name.text).\(tenant)")
                }
            case .hardLimits: policy.hardLimits = hardLimits(node, name.text)
            case .apiAllowedLimits: policy.allowed = allowed(node, name)
            }
        }
    }

    private mutating func noteUnknownSection(_ name: LimitsReader.Name) {
        if let reason = Section.unused[name.text] {
            findings.warn(name.text, name.source, "this section has no effect here: \(reason)")
            return
        }
        let suggestion = Suggestion.closest(
            to: name.text,
            among: Section.allCases.map(\.rawValue)
        )
        findings.add(
            .unknownKey(
                key: name.text,
                source: name.source,
                suggestion: suggestion ?? Section.overrides.rawValue
            )
        )
    }

    private mutating func readOverrides(_ node: YAMLNode, _ section: String) {
        guard node.mapping != nil || node.isNull else {
            return refuse(node, "expected names with values below \(section)")
        }
        let start = findings.mistakeCount
        defer { tenantMistakes += findings.mistakeCount - start }
        for (tenant, node) in tenants(node, section) {
            let count = findings.mistakeCount
            entries[tenant] = entry(node, section + "." + tenant)
            if findings.mistakeCount > count { refusedTenants.insert(tenant) }
        }
    }

    /// Splits a section into the YAML node of each tenant, and reports invalid or repeated tenant names as errors.
    private mutating func tenants(
        _ node: YAMLNode,
        _ section: String
    ) -> [(tenant: String, content: YAMLNode)] {
        var tenants: [(tenant: String, content: YAMLNode)] = []
        var names: Set<String> = []
        for (name, node) in pairs(of: node, section) {
            do throws(ValueRefusal) {
                _ = try SettingType<String>.tenant.parse(name.text)
            } catch {
                findings.add(
                    .invalidValue(
                        key: section,
                        value: TenantOverrides.short(name.text),
                        source: name.source,
                        reason: error.reason
                    )
                )
                continue
            }
            guard names.insert(name.text).inserted else {
                findings.add(.repeatedKey(key: section + "." + name.text, source: name.source))
                continue
            }
            tenants.append((name.text, node))
        }
        return tenants
    }

    /// - Parameter isGreatest: Whether the values are hard limits, that is, upper bounds for the overrides API. If
    ///   so, `ingestion_rate` causes no warning about an unset ingestion rate strategy, because the strategy does not
    ///   matter for a hard limit.
    private mutating func entry(
        _ node: YAMLNode,
        _ place: String,
        isGreatest: Bool = false
    ) -> TenantOverrides.Entry {
        var reader = LimitsReader(
            section: place,
            isConverting: isConverting,
            unknown: Self.unknownLimit
        )
        for (name, value) in pairs(of: node, place) { reader.take(name, value, &findings) }
        reader.finish(
            defaults: defaults,
            isStrategySet: isStrategySet || isGreatest,
            &findings
        )
        var entry = TenantOverrides.Entry(limits: defaults, names: [])
        for value in reader.values {
            do throws(ValueRefusal) {
                try value.key.property.assign(value.text, &entry.limits)
                entry.names.insert(value.key.name)
            } catch {
                findings.add(
                    .invalidValue(
                        key: value.place,
                        value: TenantOverrides.short(value.text),
                        source: value.source,
                        reason: error.reason
                    )
                )
            }
        }
        return entry
    }

    /// Reads a mapping of hard limits, and returns their values as text, keyed by limit name.
    private mutating func hardLimits(_ node: YAMLNode, _ place: String) -> [String: String] {
        for (name, _) in pairs(of: node, place) {
            guard let key = LimitKey.named(name.text), !key.isOrdered else { continue }
            findings.add(
                .invalidValue(
                    key: place + "." + TenantOverrides.short(name.text),
                    value: key.name,
                    source: name.source,
                    reason: "only numbers and durations have a greatest value"
                )
            )
        }
        let entry = entry(node, place, isGreatest: true)
        return LimitKey.all.reduce(into: [:]) { texts, key in
            if entry.names.contains(key.name) {
                texts[key.name] = key.property.text(entry.limits)
            }
        }
    }

    /// Reads the list of limits that the overrides API may change; the entry `"*"` stands for all limits.
    private mutating func allowed(_ node: YAMLNode, _ section: LimitsReader.Name) -> Set<String> {
        if node.isNull { return [] }
        guard let sequence = node.sequence else {
            findings.add(
                .invalidValue(
                    key: section.text,
                    value: node.text ?? "a mapping",
                    source: section.source,
                    reason: "expected a list of limits, or [\"*\"] for all"
                )
            )
            return []
        }
        var names: Set<String> = []
        for word in sequence {
            let text = word.text ?? ""
            let source = ValueSource.file(path: path, line: word.position.line)
            let place = section.text + "." + TenantOverrides.short(text)
            if text == "*" {
                names.formUnion(LimitKey.all.map(\.name))
            } else if let key = LimitKey.named(text) {
                names.insert(key.name)
            } else if let unused = UnusedLimit.named(text) {
                findings.warn(place, source, "\(text) has no effect here: \(unused.reason)")
            } else {
                findings.add(
                    Self.unknownLimit(LimitsReader.Name(text: text, source: source), place)
                )
            }
        }
        return names
    }

    private static func unknownLimit(
        _ name: LimitsReader.Name,
        _ place: String
    ) -> ConfigurationError {
        .unknownLimit(
            key: place,
            source: name.source,
            suggestion: Suggestion.closest(to: name.text, among: LimitKey.spellings),
            known: LimitKey.all.map(\.name)
        )
    }

    /// The entries of a mapping; empty if the node is null.
    ///
    /// Entries that come from YAML merge keys are listed last.
    private mutating func pairs(
        of node: YAMLNode,
        _ place: String
    ) -> [(name: LimitsReader.Name, value: YAMLNode)] {
        if node.isNull { return [] }
        guard let mapping = node.mapping else {
            refuse(node, "expected names with values below \(place)")
            return []
        }
        return mapping.map { (LimitsReader.Name($0, path: path), $0.value) }
    }

    private mutating func refuse(_ node: YAMLNode, _ problem: String) {
        findings.add(
            .fileMalformed(path: path, reason: "line \(node.position.line): \(problem)")
        )
    }
}
