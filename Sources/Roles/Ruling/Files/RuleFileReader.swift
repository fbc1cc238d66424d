internal import MetricsModel
internal import PromQL
internal import YAMLCoding

/// Reads groups and rules from YAML, and collects everything that is wrong with them.
struct RuleFileReader {
    /// The maximum number of entries of mappings and lists in one file.
    static let maximumEntryCount = 300_000
    /// The maximum total size in bytes of group labels after they have been copied into each rule of their group.
    static let maximumInheritedSize = 64 << 20
    /// The bytes that a copy of a label takes in addition to its name and value.
    private static let labelOverhead = 64

    /// The group fields of Mimir, Thanos and `cortextool` that Engram ignores, each with the reason.
    private static let unusedFields: [ByteString: String] = [
        "align_evaluation_time_on_interval": "groups are spread over their interval",
        "partial_response_strategy": "rules never use partial results",
        "remote_write": "results are written to the tenant of the group",
    ]

    let features: LanguageFeatures
    var problems: [RuleProblem] = []
    /// The number of problems, including those that are not listed in `problems`.
    var problemCount = 0
    var warnings: [RuleProblem] = []
    var warningCount = 0
    /// The group and the rule that are being read.
    var place = ""
    var entryCount = 0
    /// The memory size in bytes of the objectives read so far; their generated rules are far larger than their text.
    var objectivesSize = 0
    /// Called with the size in bytes of each objective before the next one is built; returns false to stop building.
    var charge: (Int) -> Bool = { _ in true }
    /// Returns true to make the reader stop compiling regular expressions and refuse the file.
    var hasToStop: @Sendable () -> Bool = { false }
    private var inheritedSize = 0

    init(features: LanguageFeatures) { self.features = features }

    /// - Returns: The warnings.
    /// - Throws: ``RuleFileError`` with everything that is wrong.
    func finish() throws(RuleFileError) -> [RuleProblem] {
        guard problemCount > 0 else { return Self.listed(warnings, of: warningCount, "warnings") }
        throw RuleFileError(problems: Self.listed(problems, of: problemCount, "mistakes"))
    }

    private static func listed(
        _ first: [RuleProblem],
        of count: Int,
        _ noun: String
    ) -> [RuleProblem] {
        first
            + (count > first.count
                ? [RuleProblem(reason: "and \(count - first.count) more \(noun)")] : [])
    }

    /// Returns whether ``hasToStop`` tells the reader to stop, and if so reports a problem that refuses the file.
    ///
    /// This check lets the caller limit the time spent on objectives. A limit on the file size is not enough, because a
    /// regular expression of a few characters can take many milliseconds to compile.
    mutating func stops(at node: YAMLNode) -> Bool {
        guard hasToStop() else { return false }
        report("reading was stopped", at: node)
        return true
    }

    // MARK: Groups

    mutating func group(_ node: YAMLNode) -> RuleGroup {
        guard !ObjectiveForm.describes(node) else { return self.group(ofObjective: node) }
        var group = RuleGroup(name: "")
        var labels: [Rule.Field] = []
        var rules: [YAMLNode] = []
        var delay: Int64?
        let known = Set(Self.unusedFields.keys).union([
            "name", "interval", "query_offset", "evaluation_delay", "limit", "labels",
            "source_tenants", "rules",
        ])
        for (name, value) in entries(of: node, "a group", known) where !value.isNull {
            switch name {
            case "name": group.name = text(value, name)
            case "interval": group.interval = duration(value, name)
            case "query_offset": group.queryOffset = duration(value, name)
            case "limit": group.limit = max(0, integer(value, name))
            case "labels": labels = fields(value, name)
            case "source_tenants": group.sourceTenants = tenants(value, name)
            case "evaluation_delay": delay = duration(value, name)
            case "rules": rules = elements(of: value, name)
            default: noteUnused(name, value)
            }
        }
        // `evaluation_delay` is Mimir's older name for `query_offset`.
        if let delay, delay != 0, delay != group.queryOffset ?? delay {
            warn("evaluation_delay has no effect beside query_offset", at: node)
        }
        group.queryOffset = group.queryOffset ?? delay
        // An interval of 0 means the default, as in Prometheus.
        if group.interval == 0 { group.interval = nil }
        if group.name.isEmpty { report("Groupname must not be empty", at: node) }
        checkLabels(labels, at: node)
        if !countInherited(labels, ruleCount: rules.count, at: node) { labels = [] }
        // The templates of the group's labels are parsed once for all rules. A syntax error is reported later, by each
        // alerting rule that inherits the label.
        let inherited = labels.map { label in
            Rule.Field(name: label.name, text: label.text, template: try? Template(label.text))
        }
        for (index, rule) in rules.enumerated() {
            let position = "group \(Self.quote(group.name)), rule \(index + 1)"
            if let rule = self.rule(rule, position, inherited) { group.rules.append(rule) }
        }
        return group
    }

    /// Warns about an ignored field, unless its value matches what Engram does anyway.
    private mutating func noteUnused(_ name: String, _ value: YAMLNode) {
        guard value.boolean != false, value.text?.lowercased() != "abort", value.text != "",
            value.sequence?.isEmpty != true, let reason = Self.unusedFields[bytesOf: name]
        else { return }
        warn("\(name) has no effect: \(reason)", at: value)
    }

    /// - Returns: Whether the group's labels can be copied into each of its rules without exceeding
    ///   ``maximumInheritedSize``.
    private mutating func countInherited(
        _ labels: [Rule.Field],
        ruleCount: Int,
        at node: YAMLNode
    ) -> Bool {
        let size = labels.reduce(0) {
            $0 + $1.name.utf8.count + $1.text.utf8.count + Self.labelOverhead
        }
        guard inheritedSize + size * ruleCount <= Self.maximumInheritedSize else {
            report(
                "the labels of groups take more than \(Self.maximumInheritedSize) bytes once they are added to each rule",
                at: node
            )
            return false
        }
        inheritedSize += size * ruleCount
        return true
    }

    private mutating func tenants(_ node: YAMLNode, _ name: String) -> [TenantID] {
        elements(of: node, name).compactMap { element in
            do throws(TenantError) {
                return try TenantID(text(element, name))
            } catch {
                report("source_tenants: \(error)", at: element)
                return nil
            }
        }
    }

    // MARK: Rules

    /// A rule as it is written in the file.
    private struct Source {
        var record: (text: String, node: YAMLNode)?
        var alert: (text: String, node: YAMLNode)?
        var expression: (text: String, node: YAMLNode)?
        var pendingTime: Int64 = 0
        var keepFiringTime: Int64 = 0
        var labels: [Rule.Field] = []
        var annotations: [Rule.Field] = []
    }

    private mutating func rule(
        _ node: YAMLNode,
        _ position: String,
        _ inherited: [Rule.Field]
    ) -> Rule? {
        var source = Source()
        place = position
        defer { place = "" }
        let known: Set<ByteString> = [
            "record", "alert", "expr", "for", "keep_firing_for", "labels", "annotations",
        ]
        for (name, value) in entries(of: node, "a rule", known) {
            switch name {
            case "record": source.record = (text(value, name), value)
            case "alert": source.alert = (text(value, name), value)
            case "expr": source.expression = (text(value, name), value)
            case "for": source.pendingTime = duration(value, name)
            case "keep_firing_for": source.keepFiringTime = duration(value, name)
            case "labels": source.labels = fields(value, name)
            default: source.annotations = fields(value, name)
            }
        }
        let name = source.record?.text.nonEmpty ?? source.alert?.text ?? ""
        place = "\(position), \(Self.quote(name))"
        checkNames(source, at: node)
        let expression = self.expression(source.expression, at: node)
        checkLabels(source.labels, at: node)
        if source.annotations.contains(where: \.name.isEmpty) {
            report("invalid annotation name: ", at: node)
        }
        let isAlert = source.alert?.text.nonEmpty != nil
        if isAlert {
            addTemplates(to: &source.labels, "label", at: node)
            addTemplates(to: &source.annotations, "annotation", at: node)
        }
        let own = Set(source.labels.map { ByteString($0.name) })
        var others = inherited.filter { !own.contains(ByteString($0.name)) }
        if isAlert {
            addTemplates(to: &others, "label", at: node)
        } else {
            for index in others.indices { others[index].template = nil }
        }
        guard let expression else { return nil }
        return Rule(
            kind: isAlert ? .alerting : .recording,
            name: name,
            expression: expression.description,
            parsed: expression,
            pendingTime: source.pendingTime,
            keepFiringTime: source.keepFiringTime,
            labels: (source.labels + others).sorted { ByteString($0.name) < ByteString($1.name) },
            annotations: source.annotations.sorted { ByteString($0.name) < ByteString($1.name) }
        )
    }

    private mutating func checkNames(_ source: Source, at node: YAMLNode) {
        let (record, alert) = (source.record?.text.nonEmpty, source.alert?.text.nonEmpty)
        if record != nil, alert != nil {
            report("only one of 'record' and 'alert' must be set", at: node)
        }
        if record == nil, alert == nil {
            let place = source.record?.node ?? source.alert?.node ?? node
            report("one of 'record' or 'alert' must be set", at: place)
        }
        guard let record, let place = source.record?.node else { return }
        if !source.annotations.isEmpty {
            report("invalid field 'annotations' in recording rule", at: place)
        }
        if source.pendingTime != 0 { report("invalid field 'for' in recording rule", at: place) }
        if source.keepFiringTime != 0 {
            report("invalid field 'keep_firing_for' in recording rule", at: place)
        }
        if record.contains(where: { "{}".contains($0) }) {
            report(
                "braces present in the recording rule name; should it be in expr?: \(record)",
                at: place
            )
        }
    }

    private mutating func expression(
        _ source: (text: String, node: YAMLNode)?,
        at node: YAMLNode
    ) -> Expression? {
        guard let source, !source.text.isEmpty else {
            report("field 'expr' must be set in rule", at: source?.node ?? node)
            return nil
        }
        let control = EvaluationControl(isCancelled: hasToStop)
        do {
            return try PromQL.Parser.parse(source.text, features: features, control: control)
        } catch {
            report("could not parse expression: \(error)", at: source.node)
            return nil
        }
    }

    mutating func checkLabels(_ labels: [Rule.Field], at node: YAMLNode) {
        for label in labels where label.name.isEmpty || label.name == Labels.metricName {
            report("invalid label name: \(label.name)", at: node)
        }
    }

    private mutating func addTemplates(
        to fields: inout [Rule.Field],
        _ kind: String,
        at node: YAMLNode
    ) {
        for index in fields.indices where fields[index].template == nil {
            do throws(TemplateError) {
                fields[index].template = try Template(fields[index].text)
            } catch {
                let name = Self.quote(fields[index].name)
                report("\(kind) \(name): template: \(error)", at: node)
            }
        }
    }
}

extension String {
    fileprivate var nonEmpty: String? { isEmpty ? nil : self }
}
