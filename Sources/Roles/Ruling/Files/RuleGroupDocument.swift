public import MetricsModel
public import PromQL
internal import YAMLCoding

/// One rule group as the configuration API takes, stores and returns it.
///
/// Expressions, labels and annotations stay as they were written, byte for byte.
public struct RuleGroupDocument: Sendable {
    /// Aliases may add as much to a group as the largest body of the API has.
    private static let limits = YAMLLimits(
        maximumNodeCount: 1_000_000,
        maximumRepeatedSize: 4 << 20
    )
    /// For all groups of a tenant, which are written without aliases.
    private static let listLimits = YAMLLimits(
        maximumNodeCount: 20_000_000,
        maximumRepeatedSize: 0
    )

    public let group: RuleGroup
    /// What the group has that is ignored; those of a file are in ``RuleFile/warnings``.
    public private(set) var warnings: [RuleProblem] = []
    private let source: YAMLNode

    /// The group as YAML: with the fields in a fixed order, and without empty ones.
    public var yaml: String { YAMLWriter.text(of: normalized) }

    private var normalized: YAMLNode {
        GroupForm.normalized(GroupForm.adapted(source), limit: group.limit)
    }

    /// Reads and checks a group.
    ///
    /// - Parameter yaml: One document with the fields of a group, without a list around it.
    /// - Throws: ``RuleFileError`` with everything that is wrong.
    public init(
        yaml: String,
        features: LanguageFeatures = .standard
    ) throws(RuleFileError) {
        try self.init(try Self.root(of: yaml, Self.limits), features)
    }

    private init(_ source: YAMLNode, _ features: LanguageFeatures) throws(RuleFileError) {
        var reader = RuleFileReader(features: features)
        self.init(reader.group(GroupForm.adapted(source)), from: source)
        warnings = try reader.finish()
        guard !group.rules.isEmpty else {
            let name = MessageLimits.excerpt(group.name)
            throw RuleFileError("rule group '\(name)' has no rules", at: source.position)
        }
    }

    init(_ group: RuleGroup, from source: YAMLNode) {
        self.group = group
        self.source = source
    }

    /// Reads what ``yaml(_:hasGroupLabels:)`` writes.
    public static func namespaces(
        _ yaml: String
    ) throws(RuleFileError) -> [ByteString: [RuleGroupDocument]] {
        var result: [ByteString: [RuleGroupDocument]] = [:]
        for entry in try root(of: yaml, listLimits).mapping ?? [] {
            for node in entry.value.sequence ?? [] {
                result[entry.key, default: []].append(try RuleGroupDocument(node, .all))
            }
        }
        return result
    }

    /// A mapping of namespaces to lists of groups, as YAML.
    ///
    /// - Parameters:
    ///   - documents: Stored groups by namespace.
    ///   - hasGroupLabels: If false, the labels of a group are shown as labels of each of its rules.
    public static func yaml(
        _ documents: [(namespace: String, groups: [String])],
        hasGroupLabels: Bool = true
    ) throws -> String {
        let entries = try documents.map { namespace, groups in
            let nodes = try groups.map { try node(of: $0, hasGroupLabels: hasGroupLabels) }
            return YAMLNode.Entry(namespace, YAMLNode(.sequence(nodes)))
        }
        return YAMLWriter.text(of: YAMLNode(.mapping(entries)))
    }

    /// A stored group whose labels have moved to its rules.
    public static func withoutGroupLabels(_ document: String) throws -> String {
        YAMLWriter.text(of: try node(of: document, hasGroupLabels: false))
    }

    /// A rule file with groups.
    ///
    /// - Parameter namespace: nil for a file that Prometheus can read too.
    public static func file(_ groups: [RuleGroupDocument], namespace: String?) -> String {
        let name = namespace.map { [YAMLNode.Entry("namespace", YAMLNode(.scalar($0, .quoted)))] }
        let list = YAMLNode.Entry("groups", YAMLNode(.sequence(groups.map(\.normalized))))
        return YAMLWriter.text(of: YAMLNode(.mapping((name ?? []) + [list])))
    }

    private static func node(of document: String, hasGroupLabels: Bool) throws -> YAMLNode {
        let node = GroupForm.adapted(try root(of: document, listLimits))
        return hasGroupLabels ? node : GroupForm.withoutGroupLabels(node)
    }

    /// The only document of a text; an empty mapping if there is none.
    private static func root(
        of yaml: String,
        _ limits: YAMLLimits
    ) throws(RuleFileError) -> YAMLNode {
        do throws(YAMLError) {
            return try YAMLReader.document(in: yaml, limits: limits) ?? YAMLNode(.mapping([]))
        } catch {
            throw RuleFileError(error)
        }
    }
}
