internal import Assembly
package import ConfigurationText
package import Limits

/// A configuration that has been read and checked.
package struct LoadedConfiguration: Sendable {
    /// The action that the process has to take now.
    package enum Action: Sendable, Equatable {
        /// Start the process normally.
        case run
        /// Write this text of `--help`, `--version` or `--check-config` to standard output, and exit with
        /// ``ExitCode/success``.
        case print(String)
    }

    package let executable: Executable
    package let settings: ServiceSettings
    /// The source of each value that was set, even if it equals the default, by key.
    package let sources: [String: ValueSource]
    package internal(set) var action: Action
    /// The per-tenant limits from the overrides file.
    package let overrides: TenantOverrides
    /// Warnings about settings in the files that may not do what their author expects.
    package internal(set) var warnings: [ConfigurationWarning] = []
    /// Whether the settings have been read; false with `--help` and `--version`, which do not need them.
    package internal(set) var wasRead = true

    /// Whether the configuration sets `limits.ingestionRateStrategy`.
    package var isStrategySet: Bool { sources["limits.ingestionRateStrategy"] != nil }

    /// The configuration in force as YAML.
    package var effectiveYAML: String { inForce.yaml }

    /// All values in force.
    package var inForce: ShownConfiguration { shown(settings, from: sources) }

    /// The configuration with only the values that were set and are not the defaults.
    package var changes: ShownConfiguration {
        let defaults = ServiceSettings(defaultsFor: executable)
        // Some defaults depend on the machine's resources or on running in a pod. A value counts as a change if it
        // differs from the documented default or from the default on this machine.
        var fitted = defaults
        fitted.roles.resources = settings.roles.resources
        fitted.fitDefaults(to: executable, isInPod: settings.isInPod)
        return shown(settings, from: sources) { [fitted] key in
            let text = key.property.text(settings)
            return sources[key.name] != nil
                && (text != key.property.text(defaults) || text != key.property.text(fitted))
        }
    }

    /// The default value of each key.
    ///
    /// Memory budgets are not adjusted to `process.memory` here, and derived defaults such as `ring.instanceID` are not
    /// filled in.
    package var defaults: ShownConfiguration {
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
