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
    /// The group as YAML: with the fields in a fixed order, and without empty ones.
    public let yaml: String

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
        let node = GroupForm.adapted(source)
        let file = YAMLNode(.mapping([YAMLNode.Entry("groups", YAMLNode(.sequence([node])))]))
        // One node gives one group, or an error.
        group = try RuleFileReader.groups(in: file, features: features)[0]
        guard !group.rules.isEmpty else {
            let name = MessageLimits.excerpt(group.name)
            throw RuleFileError("rule group '\(name)' has no rules", at: source.position)
        }
        yaml = YAMLWriter.text(of: GroupForm.normalized(node, limit: group.limit))
    }

    /// The groups of a rule file.
    ///
    /// - Throws: ``RuleFileError`` with everything that is wrong.
    public static func groups(
        inFile yaml: String,
        features: LanguageFeatures = .standard
    ) throws(RuleFileError) -> [RuleGroupDocument] {
        let root = try RuleFile.firstDocument(in: yaml).root
        _ = try RuleFileReader.groups(in: root, features: features)
        var documents: [RuleGroupDocument] = []
        for node in root?["groups"]?.sequence ?? [] {
            documents.append(try RuleGroupDocument(node, features))
        }
        return documents
    }

    /// Reads what ``yaml(_:)`` writes.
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
    /// - Parameter documents: Stored groups by namespace.
    public static func yaml(_ documents: [(namespace: String, groups: [String])]) throws -> String {
        let entries = try documents.map { namespace, groups in
            let nodes = try groups.map { GroupForm.adapted(try root(of: $0, limits)) }
            return YAMLNode.Entry(namespace, YAMLNode(.sequence(nodes)))
        }
        return YAMLWriter.text(of: YAMLNode(.mapping(entries)))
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
