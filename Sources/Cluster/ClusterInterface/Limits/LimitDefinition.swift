public import MetricsModel

/// The declaration of one limit of ``TenantLimits``: its names, the values that it takes, and who uses it.
///
/// This declaration is the single source for the configuration, overrides files, the overrides API, messages about
/// refused samples, and the documentation.
public struct LimitDefinition: Sendable {
    /// A role that needs the value of a limit, to apply it or to name it in messages.
    public enum Role: String, Sendable, CaseIterable {
        case distributor
        case ingester
        case querier
    }

    /// A property of a tenant's limits.
    public typealias Property<Value> = any WritableKeyPath<TenantLimits, Value> & Sendable

    /// The property that holds the limit, with the values that it may have.
    public enum Value: Sendable {
        case number(Property<Int>, ClosedRange<Int>)
        /// A duration, which the property holds in milliseconds.
        case duration(Property<Int64>, ClosedRange<Duration>)
        case boolean(Property<Bool>)
        /// Two words, one of which stands for false and one for true.
        case choice(Property<Bool>, whenFalse: String, whenTrue: String)
        /// A list of distinct words from the allowed list `of`; any word is allowed if that list is empty.
        case words(Property<[String]>, of: [String])
        case labelName(Property<String>)
        case labelNames(Property<[String]>)
        case labels(Property<Labels>)
        case relabelRules(Property<[RelabelRule]>)
        case labelSetLimits(Property<LabelSetLimits>)
        case queryRejection(Property<QueryRejection>)
    }

    /// Describes how the value 0 of a limit differs in meaning between Engram and Cortex.
    public struct CortexZero: Sendable {
        /// The meaning of 0 in Engram, as a phrase that follows the word "means".
        public let here: String
        /// The meaning of 0 in Cortex, in the same form.
        public let inCortex: String
        /// The name of a Boolean limit that, if set to true, makes Engram behave as Cortex does for 0.
        ///
        /// If it is nil, the user gets that behaviour by removing the line with the 0 from the configuration.
        public let instead: String?
    }

    /// The key in the section `limits` of the configuration, such as `lateWindow`.
    public let name: String
    /// The limit's name in the store and in API responses, which is Cortex's or Mimir's name if they have the limit.
    public let externalName: String
    /// All names that overrides files and the API accept: `lateWindow`, `late_window`, `out_of_order_time_window`.
    public let names: [String]
    /// The entries of ``names`` that Cortex or Mimir use, if they have the limit.
    public let cortexNames: [String]
    public let value: Value
    /// The roles that need the limit, in the order of ``Role``.
    public let roles: [Role]
    /// Whether 0 means unlimited, and so ranks above every other value.
    public let isUnlimitedAtZero: Bool
    /// Whether a negative value, which means "none" in Cortex and Mimir, is read as 0.
    public let isNoneBelowZero: Bool
    /// Whether the limit is per ingester, so that each ingester applies the full value to the data in its memory.
    public let isForEachIngester: Bool
    /// Whether a word-list value may have at most one word.
    package let takesOneWord: Bool
    /// The `reason` label values under which the metrics count data that this limit refuses.
    public let refusals: [String]
    /// The default in Cortex, if it differs from Engram's.
    public let cortexDefault: String?
    public let cortexZero: CortexZero?
    /// What the limit does, in whole sentences.
    public let documentation: String

    init(
        _ name: String,
        _ value: Value,
        usedBy roles: [Role],
        externalName: String? = nil,
        otherNames: [String] = [],
        isUnlimitedAtZero: Bool = false,
        isNoneBelowZero: Bool = false,
        isForEachIngester: Bool = false,
        takesOneWord: Bool = false,
        refusals: [String] = [],
        cortexDefault: String? = nil,
        cortexZero: CortexZero? = nil,
        _ documentation: String
    ) {
        let snakeName = Self.snakeCase(name)
        self.name = name
        self.externalName = externalName ?? snakeName
        cortexNames = [externalName ?? snakeName] + otherNames
        names = ([name, snakeName, externalName].compactMap(\.self) + otherNames)
            .reduce(into: []) { names, name in
                if !names.contains(name) { names.append(name) }
            }
        self.value = value
        self.roles = roles
        self.isUnlimitedAtZero = isUnlimitedAtZero
        self.isNoneBelowZero = isNoneBelowZero
        self.isForEachIngester = isForEachIngester
        self.takesOneWord = takesOneWord
        self.refusals = refusals
        self.cortexDefault = cortexDefault
        self.cortexZero = cortexZero
        self.documentation = documentation
    }

    /// `maxSeries` becomes `max_series`.
    private static func snakeCase(_ name: String) -> String {
        name.reduce(into: "") { text, letter in
            text += letter.isUppercase ? "_" + letter.lowercased() : String(letter)
        }
    }
}
