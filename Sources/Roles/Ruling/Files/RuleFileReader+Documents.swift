internal import MetricsModel
internal import YAMLCoding

/// Finds the groups in the documents of a file.
extension RuleFileReader {
    /// A list of groups that has not been read yet.
    private struct Source {
        var namespace: String?
        var groups: YAMLNode?
        var objectives: [YAMLNode] = []
    }

    mutating func parts(in roots: [YAMLNode]) -> [RuleFile.Part] {
        let sources = roots.flatMap { self.sources(in: $0) }
        if sources.isEmpty, problemCount == 0, let first = warnings.first, let root = roots.first {
            report("the file has no rules: \(first.reason)", at: root)
        }
        var names: [ByteString?: Set<ByteString>] = [:]
        return sources.map { source in
            let nodes = source.groups.map { elements(of: $0, "groups") } ?? []
            let documents = (nodes + source.objectives).enumerated().map { index, node in
                let group = index < nodes.count ? self.group(node) : self.group(ofObjective: node)
                let namespace = source.namespace.map { ByteString($0) }
                let isNew = names[namespace, default: []].insert(ByteString(group.name)).inserted
                if !isNew, !group.name.isEmpty {
                    let quoted = Self.quote(group.name)
                    report("groupname: \(quoted) is repeated in the same file", at: node)
                }
                return RuleGroupDocument(group, from: node)
            }
            return RuleFile.Part(namespace: source.namespace, documents: documents)
        }
    }

    /// Whether a document is a file with objectives, and not a single group or objective.
    static func hasObjectives(_ node: YAMLNode) -> Bool {
        let version = node["apiVersion"]?.text ?? ""
        return node["objectives"] != nil || node["slos"] != nil
            || ["sloth.", "pyrra.", "openslo"].contains(where: version.hasPrefix)
            || node["items"]?.sequence?.contains(where: hasObjectives) == true
    }

    private mutating func sources(in node: YAMLNode) -> [Source] {
        if let list = node.sequence, !list.isEmpty, list.allSatisfy({ $0["kind"] != nil }) {
            return list.flatMap { sources(in: $0) }
        }
        if node["slos"] != nil { return [Source(objectives: objectives(ofSloth: node))] }
        if ObjectiveForm.describes(node) { return [Source(objectives: [node])] }
        if let kind = node["kind"]?.text { return sources(inResource: node, of: kind) }
        _ = entries(of: node, "the file", ["namespace", "groups", "objectives"])
        let namespace = node["namespace"].map { text($0, "namespace") } ?? ""
        return [
            Source(
                namespace: namespace.isEmpty ? nil : namespace,
                groups: node["groups"],
                objectives: elements(of: node.section("objectives"), "objectives")
            )
        ]
    }

    /// Finds the groups in a Kubernetes resource.
    ///
    /// The rule namespace of these groups is `NAMESPACE/NAME` from the resource's metadata, or `NAME` alone if the
    /// resource has no Kubernetes namespace.
    private mutating func sources(inResource node: YAMLNode, of kind: String) -> [Source] {
        let names = [node["metadata"]?["namespace"], node["metadata"]?["name"]].compactMap {
            $0?.text
        }.filter { !$0.isEmpty }
        let namespace = names.isEmpty ? nil : names.joined(separator: "/")
        switch kind {
        case _ where node["apiVersion"]?.text?.hasPrefix("openslo") == true:
            report(
                "OpenSLO is not supported; write the objective in the form of Engram, Sloth or Pyrra",
                at: node
            )
            return []
        case "AlertWindows":
            report(
                "Sloth's AlertWindows are not supported; an objective in Engram's form has period and alerts",
                at: node
            )
            return []
        case "PrometheusServiceLevel":
            return [
                Source(namespace: namespace, objectives: objectives(ofSloth: node.section("spec")))
            ]
        case "ServiceLevelObjective":
            return [
                Source(
                    namespace: namespace,
                    objectives: objective(ofPyrra: node).map { [$0] } ?? []
                )
            ]
        case "List", "PrometheusRuleList", "PrometheusServiceLevelList",
            "ServiceLevelObjectiveList":
            _ = entries(of: node, "a list", ["apiVersion", "kind", "metadata", "items"])
            let items = node["items"].map { elements(of: $0, "items") } ?? []
            // Items of a typed list, such as `PrometheusRuleList`, may omit `kind`.
            return items.flatMap {
                sources(
                    inResource: $0,
                    of: $0["kind"]?.text
                        ?? (kind == "List" ? "PrometheusRule" : String(kind.dropLast(4)))
                )
            }
        case "PrometheusRule":
            _ = entries(
                of: node,
                "a PrometheusRule",
                ["apiVersion", "kind", "metadata", "spec", "status"]
            )
            if let spec = node["spec"] { _ = entries(of: spec, "spec", ["groups"]) }
            return [Source(namespace: namespace, groups: node["spec"]?["groups"])]
        default:
            warn(
                "a resource of the kind \(Self.quote(kind)) is not a PrometheusRule, and is ignored",
                at: node
            )
            return []
        }
    }
}
