internal import ClusterInterface
internal import ConfigurationText
internal import MetricsModel
internal import YAMLCoding

extension SettingType where Value == QueryRejection {
    /// Query rejection rules in the syntax of Cortex, extended by an optional `action` for each entry.
    static var queryRejection: Self {
        Self(
            "MAPPING",
            "a YAML mapping {enabled: true, query_attributes: [{regex: text}]}",
            .structure,
            parse: { text throws(ValueRefusal) in try QueryRejectionText.read(text) },
            format: QueryRejectionText.format
        )
    }
}

private enum QueryRejectionText {
    private static let maximumCount = 100

    static func read(_ text: String) throws(ValueRefusal) -> QueryRejection {
        var rejection = QueryRejection()
        guard let root = try StructuredValue.root(of: text) else { return rejection }
        for (name, value) in try StructuredValue.mapping(root, "it") {
            switch name {
            case "enabled":
                guard let isEnabled = value.isNull ? false : value.boolean else {
                    throw StructuredValue.refusal(name, "is not true or false")
                }
                rejection.isEnabled = isEnabled
            case "query_attributes":
                guard let nodes = value.isNull ? [] : value.sequence, nodes.count <= maximumCount
                else {
                    throw StructuredValue.refusal(name, "is not a list of up to \(maximumCount)")
                }
                for (index, node) in nodes.enumerated() {
                    rejection.rules.append(try rule(node, "entry \(index + 1)"))
                }
            default: throw StructuredValue.refusal("it", "has the unknown name \"\(name)\"")
            }
        }
        return rejection
    }

    private static func rule(_ node: YAMLNode, _ place: String) throws(ValueRefusal) -> QueryRule {
        var rule = QueryRule()
        for (name, value) in try StructuredValue.mapping(node, place) {
            let here = "\(name) of \(place)"
            switch name {
            case "action": rule.action = try choice(value, here)
            case "api_type":
                guard value.text != "" else { continue }
                rule.kind = try choice(value, here) as QueryRule.Kind
            case "regex": rule.text = try pattern(value, here)
            case "user_agent_regex": rule.userAgent = try pattern(value, here)
            case "dashboard_uid": rule.dashboard = try StructuredValue.word(value, here)
            case "panel_id": rule.panel = try StructuredValue.word(value, here)
            case "time_window": rule.ages = try bounds(value, ("start", "end"), here)
            case "time_range_limit": rule.length = try bounds(value, ("min", "max"), here)
            case "query_step_limit": rule.step = try bounds(value, ("min", "max"), here)
            default: throw StructuredValue.refusal(place, "has the unknown name \"\(name)\"")
            }
        }
        guard !rule.isEmpty else {
            throw StructuredValue.refusal(place, "has no condition, so that it would match nothing")
        }
        return rule
    }

    private static func choice<Choice: RawRepresentable<String> & CaseIterable>(
        _ node: YAMLNode,
        _ place: String
    ) throws(ValueRefusal) -> Choice {
        guard let choice = Choice(rawValue: try StructuredValue.word(node, place)) else {
            let known = Choice.allCases.map(\.rawValue).joined(separator: ", ")
            throw StructuredValue.refusal(place, "is not one of \(known)")
        }
        return choice
    }

    private static func pattern(
        _ node: YAMLNode,
        _ place: String
    ) throws(ValueRefusal) -> SearchPattern? {
        let text = try StructuredValue.word(node, place)
        guard !text.isEmpty else { return nil }
        do throws(RegularExpressionError) {
            return try SearchPattern(text)
        } catch {
            throw StructuredValue.refusal(place, "is invalid: \(error)")
        }
    }

    private static func bounds(
        _ node: YAMLNode,
        _ names: (first: String, second: String),
        _ place: String
    ) throws(ValueRefusal) -> QueryRule.Bounds {
        var bounds = QueryRule.Bounds()
        for (name, value) in try StructuredValue.mapping(node, place) {
            guard
                let duration = ConfigurationDuration.parse(try StructuredValue.word(value, place)),
                duration >= .zero
            else { throw StructuredValue.refusal(place, "has \(name), which is not a duration") }
            switch name {
            case names.first: bounds.first = duration.milliseconds
            case names.second: bounds.second = duration.milliseconds
            default: throw StructuredValue.refusal(place, "has the unknown name \"\(name)\"")
            }
        }
        return bounds
    }

    static func format(_ rejection: QueryRejection) -> String {
        guard rejection != QueryRejection() else { return "{}" }
        let rules = rejection.rules.map(text).joined(separator: ",")
        return #"{"enabled":\#(rejection.isEnabled),"query_attributes":[\#(rules)]}"#
    }

    /// Formats a rule as JSON; the action `reject` is omitted, because rules in Cortex always reject.
    private static func text(of rule: QueryRule) -> String {
        var parts: [String] = []
        func add(_ name: String, _ value: String) {
            guard !value.isEmpty else { return }
            parts.append("\"\(name)\":" + StructuredValue.quoted(value))
        }
        func add(_ name: String, _ bounds: QueryRule.Bounds, _ names: (String, String)) {
            guard bounds != QueryRule.Bounds() else { return }
            let texts = zip([names.0, names.1], [bounds.first, bounds.second]).map { name, value in
                "\"\(name)\":\"\(ConfigurationDuration.format(.milliseconds(value)))\""
            }
            parts.append("\"\(name)\":{\(texts.joined(separator: ","))}")
        }
        if rule.action != .reject { add("action", rule.action.rawValue) }
        add("api_type", rule.kind?.rawValue ?? "")
        add("regex", rule.text?.pattern ?? "")
        add("user_agent_regex", rule.userAgent?.pattern ?? "")
        add("dashboard_uid", rule.dashboard)
        add("panel_id", rule.panel)
        add("time_window", rule.ages, ("start", "end"))
        add("time_range_limit", rule.length, ("min", "max"))
        add("query_step_limit", rule.step, ("min", "max"))
        return "{" + parts.joined(separator: ",") + "}"
    }
}
