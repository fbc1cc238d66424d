internal import Assembly
internal import ClusterInterface
internal import Compaction
import Configuration
package import ConfigurationText
internal import Distribution
internal import Limits
internal import Machine
internal import TraceSending

/// One key of the configuration: its names, its type and the property that holds its value.
///
/// The flags, the environment variables, `--help`, `/config`, `docs/reference/configuration.md` and the values in
/// ``ServiceSettings`` are all derived from the table ``all``.
package struct ConfigurationKey: Sendable {
    /// The full name of the key, such as `section.someKey`.
    package let name: String
    /// The command-line flag, such as `--section-some-key`.
    package let flag: String
    /// The environment variable, such as `ENGRAM_SECTION_SOME_KEY`.
    package let environmentVariable: String
    /// The executables that have this key, in the order of ``Executable``.
    package let executables: [Executable]
    /// The description of the key, in whole sentences.
    package let documentation: String
    /// Whether values may hold a password, which is masked wherever a value is shown.
    package let holdsSecret: Bool
    let property: PropertyText<ServiceSettings>
    private let describedDefault: String?
    private let masking: (@Sendable (String) -> String)?

    /// Binds a name to a property of the settings.
    ///
    /// - Parameters:
    ///   - default: Describes a default that is not a fixed value, such as the host name.
    ///   - masking: Hides the secrets in a value; needed if masking the password of a URL is not enough.
    init<Value>(
        _ name: String,
        _ path: any WritableKeyPath<ServiceSettings, Value> & Sendable,
        _ type: SettingType<Value>,
        for executables: [Executable] = Executable.allCases,
        default describedDefault: String? = nil,
        holdsSecret: Bool = false,
        masking: (@Sendable (String) -> String)? = nil,
        _ documentation: String
    ) {
        self.init(
            name,
            PropertyText(path, type),
            for: executables,
            default: describedDefault,
            holdsSecret: holdsSecret || masking != nil,
            masking: masking,
            documentation
        )
    }

    /// Creates the key that sets a limit's default, which applies to tenants that have no value of their own.
    init(_ limit: LimitKey) {
        self.init(
            "limits." + limit.name,
            PropertyText(\.limits, limit.property),
            for: limit.readers,
            limit.definition.documentation
        )
    }

    private init(
        _ name: String,
        _ property: PropertyText<ServiceSettings>,
        for executables: [Executable],
        default describedDefault: String? = nil,
        holdsSecret: Bool = false,
        masking: (@Sendable (String) -> String)? = nil,
        _ documentation: String
    ) {
        let components = name.split(separator: ".").map(String.init)
        self.name = name
        flag = Self.spelling(of: components, by: CommandLineArgumentsProvider(arguments: []))
        environmentVariable = Self.spelling(
            of: ["engram"] + components,
            by: EnvironmentVariablesProvider(environmentVariables: [:])
        )
        self.executables = executables
        self.documentation = documentation
        self.holdsSecret = holdsSecret
        self.masking = masking
        self.property = property
        self.describedDefault = describedDefault
    }

    /// Every key, by section.
    package static let all: [ConfigurationKey] =
        HTTPSettings.keys + RPCSettings.keys + ProcessResources.keys + RoleSettings.dataKeys
        + StoreSettings.keys + ObjectSettings.keys
        + AuthSettings.keys + RingSettings.keys + DistributorSettings.keys
        + HATrackerSettings.keys + IngesterSettings.keys + QuerierSettings.keys
        + CompactionSettings.keys + LimitKey.all.map(ConfigurationKey.init)
        + OverridesSettings.keys + RulesSettings.keys + UISettings.keys
        + TelemetrySettings.keys + TracingSettings.keys

    /// The keys one executable has.
    static func all(for executable: Executable) -> [ConfigurationKey] {
        all.filter { $0.executables.contains(executable) }
    }

    /// A description of the accepted type and range.
    package var expectation: String { property.expectation }

    /// The placeholder for the value in `--help`.
    package var placeholder: String { property.placeholder }

    /// The part of the name before the dot.
    var section: String { String(name.prefix { $0 != "." }) }

    /// The part of the name after the dot.
    var nameInSection: String { String(name.dropFirst(section.count + 1)) }

    /// The default of one executable, as text.
    package func defaultText(for executable: Executable) -> String {
        describedDefault ?? property.text(ServiceSettings(defaultsFor: executable))
    }

    /// Returns a value of this key with its secrets masked.
    func shown(_ value: String) -> String {
        masking?(value) ?? (holdsSecret ? StoreURL.masked(value) : value)
    }

    /// The name split at its dots, which is the form in which the configuration sources look up a key.
    var components: [String] { name.split(separator: ".").map(String.init) }

    /// Asks a configuration provider how it spells a key, for example as a flag or as an environment variable.
    ///
    /// This avoids duplicating the provider's naming rule here.
    private static func spelling(
        of components: [String],
        by provider: some ConfigProvider
    ) -> String {
        do {
            return try provider.value(forKey: AbsoluteConfigKey(components), type: .string)
                .encodedKey
        } catch {
            preconditionFailure("an empty provider refused \(components): \(error)")
        }
    }
}
