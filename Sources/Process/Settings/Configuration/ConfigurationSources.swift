internal import ClusterInterface
import Configuration
internal import ConfigurationText
internal import Limits
internal import YAMLCoding

/// The three sources of values, in order of precedence: flags, environment variables, file.
struct ConfigurationSources {
    /// A value as written, and its source.
    struct Found {
        let text: String
        let source: ValueSource
    }

    private let flags: any ConfigSnapshot
    private let environment: any ConfigSnapshot
    private let file: ConfigurationFile?
    private let fileEntries: [String: ConfigurationFile.Entry]
    /// The limits of the file, by key.
    private let fileLimits: [String: LimitsReader.Value]

    /// Collects the sources, and reports unknown keys and variables.
    ///
    /// The file and the environment may have keys of other executables, so that one file can serve every process of a
    /// cluster.
    init(
        flags: CommandLineFlags,
        environment variables: [String: String],
        file: ConfigurationFile?,
        _ findings: inout FileFindings
    ) throws(ConfigurationError) {
        try EnvironmentNames.check(variables)
        self.flags = flags.snapshot
        environment = EnvironmentVariablesProvider(environmentVariables: variables).snapshot()
        self.file = file
        fileEntries = file.map { Self.checkedEntries(of: $0, &findings) } ?? [:]
        let strategy = ["limits", "ingestionRateStrategy"]
        let isStrategySet =
            Self.text(in: self.flags, strategy, .stringArray) != nil
            || Self.text(in: environment, ["engram"] + strategy, .string) != nil
        fileLimits =
            file.map { Self.limits(of: $0, isStrategySet: isStrategySet, &findings) } ?? [:]
    }

    /// The value of a key from the first source that has one.
    func find(_ key: ConfigurationKey) throws(ConfigurationError) -> Found? {
        if let text = Self.text(in: flags, key.components, .stringArray) {
            return Found(text: text, source: .flag(key.flag))
        }
        if let text = Self.text(in: environment, ["engram"] + key.components, .string) {
            return Found(text: text, source: .environment(variable: key.environmentVariable))
        }
        if let limit = fileLimits[key.name] {
            return Found(text: limit.text, source: limit.source)
        }
        guard let file, let entry = fileEntries[key.name] else { return nil }
        let source = file.source(of: entry)
        guard let text = key.property.text(in: entry.value) else {
            throw .invalidValue(
                key: key.name,
                value: entry.value.sequence != nil ? "a list" : "",
                source: source,
                reason: "expected \(key.expectation)"
            )
        }
        return Found(text: text, source: source)
    }

    /// Returns a value as text; the items of a list are joined by commas, as in flags and environment variables.
    private static func text(
        in snapshot: any ConfigSnapshot,
        _ components: [String],
        _ type: ConfigType
    ) -> String? {
        let key = AbsoluteConfigKey(components)
        switch (try? snapshot.value(forKey: key, type: type))?.value?.content {
        case .string(let text): return text
        case .stringArray(let words): return words.joined(separator: ",")
        default: return nil
        }
    }

    private static func checkedEntries(
        of file: ConfigurationFile,
        _ findings: inout FileFindings
    ) -> [String: ConfigurationFile.Entry] {
        let names = Set(ConfigurationKey.all.map(\.name))
        let sections = Set(ConfigurationKey.all.map(\.section))
        var entries: [String: ConfigurationFile.Entry] = [:]
        for entry in file.entries {
            // A section may be empty, for example if all of its keys are commented out.
            if entry.value.isNull, sections.contains(entry.key) { continue }
            if !names.contains(entry.key) {
                findings.add(unknownKey(entry.key, file.source(of: entry)))
            } else if entries[entry.key] != nil {
                findings.add(.repeatedKey(key: entry.key, source: file.source(of: entry)))
            } else {
                entries[entry.key] = entry
            }
        }
        return entries
    }

    private static func limits(
        of file: ConfigurationFile,
        isStrategySet: Bool,
        _ findings: inout FileFindings
    ) -> [String: LimitsReader.Value] {
        var reader = LimitsReader(section: "limits") { unknownKey($1, $0.source) }
        for (name, value) in file.limits { reader.take(name, value, &findings) }
        reader.finish(defaults: TenantLimits(), isStrategySet: isStrategySet, &findings)
        return Dictionary(uniqueKeysWithValues: reader.values.map { ("limits." + $0.key.name, $0) })
    }

    private static func unknownKey(_ key: String, _ source: ValueSource) -> ConfigurationError {
        let names = ConfigurationKey.all.map(\.name) + LimitKey.spellings.map { "limits." + $0 }
        return .unknownKey(
            key: key,
            source: source,
            suggestion: Suggestion.closest(to: key, among: names.sorted())
        )
    }
}
