/// A configuration that has been read and checked.
public struct LoadedConfiguration: Sendable {
    /// What the process has to do now.
    public enum Action: Sendable, Equatable {
        /// Start.
        case run
        /// Write this text of `--help`, `--version` or `--check-config` to standard output, and exit with
        /// ``ExitCode/success``.
        case print(String)
    }

    public let executable: Executable
    public let settings: ServiceSettings
    /// The places of the values that are not defaults, by key.
    public let sources: [String: ValueSource]
    public internal(set) var action: Action
    /// The limits of single tenants in the overrides file.
    public let overrides: TenantOverrides
    /// What in the files may not do what its author expects.
    public internal(set) var warnings: [ConfigurationWarning] = []
    /// Whether the settings have been read: `--help` and `--version` ignore them.
    public internal(set) var wasRead = true

    /// Whether the configuration says what ingestion rates are for.
    var isStrategySet: Bool { sources["limits.ingestionRateStrategy"] != nil }

    /// The configuration in force as YAML.
    public var effectiveYAML: String { inForce.yaml }

    /// All values in force.
    public var inForce: ShownConfiguration { shown(settings, from: sources) }

    /// Only the values that were set and are not the defaults.
    public var changes: ShownConfiguration {
        let defaults = ServiceSettings(defaultsFor: executable)
        return shown(settings, from: sources) { key in
            sources[key.name] != nil && key.property.text(settings) != key.property.text(defaults)
        }
    }

    /// The value of each key if nothing sets it; empty if it depends on the machine.
    public var defaults: ShownConfiguration {
        shown(ServiceSettings(defaultsFor: executable), from: [:])
    }

    private func shown(
        _ settings: ServiceSettings,
        from sources: [String: ValueSource],
        where isShown: (ConfigurationKey) -> Bool = { _ in true }
    ) -> ShownConfiguration {
        ShownConfiguration(
            entries: ConfigurationKey.all(for: executable).filter(isShown).map { key in
                ShownConfiguration.Entry(
                    key: key,
                    text: key.shown(key.property.text(settings)),
                    source: sources[key.name]
                )
            }
        )
    }
}
