package import ClusterInterface
package import ConfigurationText
package import YAMLCoding

/// Reads limits with their values from a file, in all spellings: those of Engram, Cortex and Mimir.
///
/// It does not validate the values, because only the value that takes effect needs validation.
package struct LimitsReader {
    /// A name in the file, and its line.
    package struct Name {
        let text: String
        package let source: ValueSource
        /// Whether the name comes from a YAML merge key.
        let isMerged: Bool

        package init(text: String, source: ValueSource, isMerged: Bool = false) {
            self.text = text
            self.source = source
            self.isMerged = isMerged
        }
    }

    /// The value of a limit, in the syntax of flags and environment variables.
    package struct Value {
        package let key: LimitKey
        package let text: String
        /// The path of the value's key in the file, such as `overrides.team-a.max_series_per_user`.
        package let place: String
        package let source: ValueSource
    }

    /// The two Cortex keys about old samples, which map to one limit.
    private struct OldSamples {
        var areRejected: Value?
        var maxAge: Value?

        static let names = ["reject_old_samples", "reject_old_samples_max_age"]
        /// Cortex's default for `reject_old_samples_max_age`.
        static let usualMaxAge = "2w"
    }

    private static let queryLengthNote =
        "max_query_length limits only the time from the first to the last step here; Cortex also counts windows "
        + "such as [30d], in instant queries too; to limit those, set `max_samples_per_query`; "
        + "`maxQueryLength` gives no warning"

    private static let ageKey = LimitKey.all.first { $0.name == "maxSampleAge" }

    /// The path of the section that contains the limits, for messages.
    private let section: String
    /// Whether a Cortex or Mimir file is being converted for Engram.
    ///
    /// For some limits, 0 means something different in Cortex than in Engram. Normally, such a 0 causes a warning. A
    /// conversion instead keeps the Cortex meaning: it drops the 0, and sets a Boolean limit in its place if one is
    /// needed. A conversion also skips null values.
    private let isConverting: Bool
    /// Creates the error for a name that is not a known limit.
    private let unknown: (Name, _ place: String) -> ConfigurationError
    /// The values that were read, each limit at most once.
    package private(set) var values: [Value] = []
    private var oldSamples = OldSamples()

    package init(
        section: String,
        isConverting: Bool = false,
        unknown: @escaping (Name, _ place: String) -> ConfigurationError
    ) {
        self.section = section
        self.isConverting = isConverting
        self.unknown = unknown
    }

    /// The limit that the file key `name` sets, alone or together with another key; nil if it sets none.
    package static func key(setBy name: String) -> LimitKey? {
        OldSamples.names.contains(name) ? ageKey : LimitKey.named(name)
    }

    /// Reads one limit.
    package mutating func take(_ name: Name, _ node: YAMLNode, _ findings: inout FileFindings) {
        if isConverting, node.isNull { return }
        let place = section + "." + TenantOverrides.short(name.text)
        if let key = LimitKey.named(name.text) {
            guard !values.contains(where: { $0.key.name == key.name }) else {
                // A value that is written explicitly overrides a value from a YAML merge key without an error, even if
                // the two spell the limit differently.
                if !name.isMerged { findings.add(.repeatedKey(key: place, source: name.source)) }
                return
            }
            guard let value = value(of: node, for: key, name, place, &findings) else { return }
            if !values.contains(where: { $0.key.name == value.key.name }) { values.append(value) }
        } else if OldSamples.names.contains(name.text) {
            takeOldSamples(name, node, place, &findings)
        } else if let unused = UnusedLimit.named(name.text) {
            findings.warn(place, name.source, "\(name.text) has no effect here: \(unused.reason)")
        } else {
            findings.add(unknown(name, place))
        }
    }

    /// Finishes reading, and resolves the limits that depend on each other.
    ///
    /// - Parameters:
    ///   - defaults: The values that apply if the file does not have a limit.
    ///   - isStrategySet: Whether the operator has set the ingestion rate strategy.
    package mutating func finish(
        defaults: TenantLimits,
        isStrategySet: Bool,
        _ findings: inout FileFindings
    ) {
        addMaxSampleAge(defaults, &findings)
        let rate = values.first { $0.key.name == "ingestionRate" }
        guard let rate, rate.place.hasSuffix(".ingestion_rate"), rate.text != "0", !isStrategySet,
            !values.contains(where: { $0.key.name == "ingestionRateStrategy" })
        else { return }
        findings.warn(
            rate.place,
            rate.source,
            "ingestion_rate is for all distributors together here, and for each of them in Cortex; for that, "
                + "write `ingestion_rate_strategy: local`, and otherwise `global`"
        )
    }

    private func value(
        of node: YAMLNode,
        for key: LimitKey,
        _ name: Name,
        _ place: String,
        _ findings: inout FileFindings
    ) -> Value? {
        guard let text = key.property.text(in: node) else {
            findings.add(
                .invalidValue(
                    key: place,
                    value: node.text != nil ? "" : node.sequence == nil ? "a mapping" : "a list",
                    source: name.source,
                    reason: "expected \(key.property.expectation)"
                )
            )
            return nil
        }
        guard key.definition.cortexNames.contains(name.text) else {
            return Value(key: key, text: text, place: place, source: name.source)
        }
        let value = key.cortexValue(text)
        if isConverting, let zero = value.zero {
            return zero.instead.flatMap(LimitKey.named).map {
                Value(key: $0, text: "true", place: place, source: name.source)
            }
        }
        if name.text == "max_query_length",
            ConfigurationDuration.parse(text).map({ $0 > .zero }) == true
        {
            findings.warn(place, name.source, Self.queryLengthNote)
        }
        if let note = value.note { findings.warn(place, name.source, "\(name.text): \(note)") }
        return Value(key: key, text: value.text, place: place, source: name.source)
    }

    private mutating func takeOldSamples(
        _ name: Name,
        _ node: YAMLNode,
        _ place: String,
        _ findings: inout FileFindings
    ) {
        guard let key = Self.ageKey else { return }
        let isAge = name.text == "reject_old_samples_max_age"
        let known = isAge ? oldSamples.maxAge : oldSamples.areRejected
        guard known == nil else {
            if !name.isMerged { findings.add(.repeatedKey(key: place, source: name.source)) }
            return
        }
        let text = node.text ?? ""
        guard isAge || node.boolean != nil else {
            findings.add(
                .invalidValue(
                    key: place,
                    value: TenantOverrides.short(text),
                    source: name.source,
                    reason: "expected true or false"
                )
            )
            return
        }
        let value = Value(
            key: key,
            text: isAge ? key.cortexValue(text).text : "\(node.boolean == true)",
            place: place,
            source: name.source
        )
        if isAge { oldSamples.maxAge = value } else { oldSamples.areRejected = value }
    }

    /// Combines Cortex's `reject_old_samples` and `reject_old_samples_max_age` into `maxSampleAge`.
    private mutating func addMaxSampleAge(
        _ defaults: TenantLimits,
        _ findings: inout FileFindings
    ) {
        guard let key = Self.ageKey, let origin = oldSamples.areRejected ?? oldSamples.maxAge else {
            return
        }
        guard !values.contains(where: { $0.key.name == key.name }) else {
            findings.add(.repeatedKey(key: origin.place, source: origin.source))
            return
        }
        let usual = defaults.maxSampleAgeMilliseconds
        let areRejected = oldSamples.areRejected.map { $0.text == "true" } ?? (usual > 0)
        let age =
            oldSamples.maxAge?.text
            ?? (usual > 0 ? key.property.text(defaults) : OldSamples.usualMaxAge)
        let place = (areRejected ? oldSamples.maxAge : nil) ?? origin
        values.append(
            Value(
                key: key,
                text: areRejected ? age : "0",
                place: place.place,
                source: place.source
            )
        )
    }
}

extension LimitsReader.Name {
    /// Creates a name from the key of a YAML mapping entry in the file at `path`.
    package init(_ entry: YAMLNode.Entry, path: String) {
        self.init(
            text: entry.name,
            source: .file(path: path, line: entry.position.line),
            isMerged: entry.isMerged
        )
    }
}
