package import ClusterInterface
package import ConfigurationText

/// Parses and formats one per-tenant limit for the configuration, overrides files and the API.
package struct LimitKey: Sendable {
    package let definition: LimitDefinition
    package let property: PropertyText<TenantLimits>

    /// Every limit, in the order of the configuration.
    package static let all = TenantLimits.definitions.map(LimitKey.init)

    /// Looks up a limit by any of its spellings; nil if the name is unknown.
    package static func named(_ name: String) -> LimitKey? { byName[name] }

    /// All spellings of all limits, sorted.
    package static let spellings = byName.keys.sorted()

    /// The name of the limit for retention rules.
    ///
    /// ``LimitDefinition/Value`` has no case for such rules, so this one limit is recognised by its name.
    static let retentionRules = "retentionRules"

    private static let byName = Dictionary(
        uniqueKeysWithValues: all.flatMap { key in key.definition.names.map { ($0, key) } }
    )

    private init(_ definition: LimitDefinition) {
        self.definition = definition
        property =
            switch definition.value {
            case .number(let path, let range): PropertyText(path, .integer(range))
            case .duration(let path, let range): PropertyText(path, .milliseconds(range))
            case .boolean(let path): PropertyText(path, .boolean)
            case .choice(let path, let whenFalse, let whenTrue):
                PropertyText(path, .choice(whenFalse: whenFalse, whenTrue: whenTrue))
            case .words where definition.name == Self.retentionRules:
                PropertyText(\.retentionRules, .retentionRules)
            case .words(let path, []): PropertyText(path, .names)
            case .words(let path, let allowed) where definition.takesOneWord:
                PropertyText(path, .word(of: allowed))
            case .words(let path, let allowed): PropertyText(path, .list(of: allowed))
            case .labelName(let path): PropertyText(path, .labelName)
            case .labelNames(let path): PropertyText(path, .labelNames)
            case .labels(let path): PropertyText(path, .labels)
            case .relabelRules(let path): PropertyText(path, .relabelRules)
            case .labelSetLimits(let path): PropertyText(path, .labelSetLimits)
            case .queryRejection(let path): PropertyText(path, .queryRejection)
            }
    }

    /// The key in the section `limits`.
    package var name: String { definition.name }

    /// The executables that use the limit, `engram` first.
    var executables: [Executable] {
        [.engram]
            + definition.roles.map { role in
                switch role {
                case .distributor: .distributor
                case .ingester: .ingester
                case .querier: .querier
                }
            }
    }

    /// The executables whose configuration includes the limit.
    ///
    /// A querier's configuration also includes the distributor limits, because queriers write the results of rules.
    package var readers: [Executable] {
        Executable.allCases.filter { executable in
            executables.contains(executable)
                || executable == .querier && executables.contains(.distributor)
        }
    }

    /// Whether the limit is a number or a duration, so that its values can be compared.
    var isOrdered: Bool { property.form == .number || property.form == .duration }
}
