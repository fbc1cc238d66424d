package import MetricsModel
package import PromQL
internal import YAMLCoding

/// One rule group as the configuration API accepts, stores and returns it.
///
/// Expressions, labels and annotations stay as they were written, byte for byte.
package struct RuleGroupDocument: Sendable {
    /// The YAML limits for one group.
    ///
    /// Expanding aliases may add at most as many bytes as the API allows for a request body.
    private static let limits = YAMLLimits(
        maximumNodeCount: 1_000_000,
        maximumRepeatedSize: 4 << 20
    )
    /// The YAML limits for the list of all groups of a tenant, which are written without aliases.
    private static let listLimits = YAMLLimits(
        maximumNodeCount: 20_000_000,
        maximumRepeatedSize: 0
    )

    package let group: RuleGroup
    /// Warnings about ignored parts of the group; for a group from a file they are in ``RuleFile/warnings``.
    package private(set) var warnings: [RuleProblem] = []
    private let source: YAMLNode

    /// The group as YAML: with the fields in a fixed order, and without empty ones.
    package var yaml: String { YAMLWriter.text(of: normalized) }

    private var normalized: YAMLNode {
        guard group.objective == nil else { return ObjectiveForm.normalized(source) }
        return GroupForm.normalized(GroupForm.adapted(source), limit: group.limit)
    }

    /// Reads and checks a group.
    ///
    /// - Parameter yaml: One document with the fields of a group, without a list around it.
    /// - Throws: ``RuleFileError`` with everything that is wrong.
    package init(
        yaml: String,
        features: LanguageFeatures = .standard
    ) throws(RuleFileError) {
        try self.init(try Self.root(of: yaml, Self.limits), features)
    }

    private init(
        _ source: YAMLNode,
        _ features: LanguageFeatures,
        hasToStop: @escaping @Sendable () -> Bool = { false }
    ) throws(RuleFileError) {
        var reader = RuleFileReader(features: features)
        reader.hasToStop = hasToStop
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

    /// Reads the body of a request: one group or objective, or a file with objectives.
    ///
    /// - Parameters:
    ///   - charge: Called with the memory size in bytes of each objective of a file; returns false to refuse the file.
    ///   - hasToStop: Called before each objective, and before each regular expression of a rule; returns true to refuse
    ///     the body.
    package static func posted(
        _ yaml: String,
        charge: @escaping (Int) -> Bool = { _ in true },
        hasToStop: @escaping @Sendable () -> Bool = { false }
    ) throws(RuleFileError) -> (documents: [RuleGroupDocument], warnings: [RuleProblem]) {
        let roots = (try? YAMLReader.documents(in: yaml, limits: limits)) ?? []
        guard roots.contains(where: RuleFileReader.hasObjectives) else {
            let source = roots.count == 1 ? roots[0] : try root(of: yaml, limits)
            let document = try RuleGroupDocument(source, .all, hasToStop: hasToStop)
            return ([document], document.warnings)
        }
        var reader = RuleFileReader(features: .all)
        reader.charge = charge
        reader.hasToStop = hasToStop
        let documents = reader.parts(in: roots).flatMap(\.documents).filter {
            !$0.group.rules.isEmpty
        }
        let warnings = try reader.finish()
        guard !documents.isEmpty,
            Set(documents.map { ByteString($0.group.name) }).count == documents.count
        else {
            throw RuleFileError(
                "the file must have objectives, each with another name",
                at: roots[0].position
            )
        }
        return (documents, warnings)
    }

    /// Whether a stored document is an objective.
    ///
    /// A text search is enough, because in the stored form only top-level fields start at the beginning of a line.
    package static func isObjective(_ document: String) -> Bool {
        document.utf8.contains("\ntarget:".utf8)
    }

    /// Parses the output of ``yaml(_:hasGroupLabels:)``, and returns the groups by namespace.
    package static func namespaces(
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
    package static func yaml(
        _ documents: [(namespace: String, groups: [String])],
        hasGroupLabels: Bool = true
    ) throws -> String {
        let entries = try documents.map { namespace, groups in
            let nodes = try groups.map { try node(of: $0, hasGroupLabels: hasGroupLabels) }
            return YAMLNode.Entry(namespace, YAMLNode(.sequence(nodes)))
        }
        return YAMLWriter.text(of: YAMLNode(.mapping(entries)))
    }

    /// Returns the YAML of a stored group, with the group's labels moved into each of its rules.
    package static func withoutGroupLabels(_ document: String) throws -> String {
        YAMLWriter.text(of: try node(of: document, hasGroupLabels: false))
    }

    /// The text of a rule file with the given groups.
    ///
    /// - Parameter namespace: The value of the file's `namespace` field; nil omits the field, so that Prometheus can
    ///   read the file too.
    package static func file(_ groups: [RuleGroupDocument], namespace: String?) -> String {
        let name = namespace.map { [YAMLNode.Entry("namespace", YAMLNode(.scalar($0, .quoted)))] }
        let lists = [("groups", false), ("objectives", true)].compactMap { key, isObjective in
            let nodes = groups.filter { ($0.group.objective != nil) == isObjective }.map(
                \.normalized
            )
            return nodes.isEmpty && isObjective
                ? nil : YAMLNode.Entry(key, YAMLNode(.sequence(nodes)))
        }
        return YAMLWriter.text(of: YAMLNode(.mapping((name ?? []) + lists)))
    }

    private static func node(of document: String, hasGroupLabels: Bool) throws -> YAMLNode {
        let node = GroupForm.adapted(try root(of: document, listLimits))
        return hasGroupLabels || ObjectiveForm.describes(node)
            ? node : GroupForm.withoutGroupLabels(node)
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
