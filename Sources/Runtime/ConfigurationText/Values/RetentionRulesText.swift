package import ClusterInterface
internal import MetricsModel
internal import PromQL
internal import YAMLCoding

extension SettingType where Value == [RetentionRule] {
    /// A list of retention rules; the first rule whose selector matches a series applies.
    package static var retentionRules: SettingType<[RetentionRule]> {
        Self(
            "LIST",
            "a YAML list of {selector: text, period: duration of at least 24h, or 0 for ever}",
            .structure,
            parse: { text throws(ValueRefusal) in try RetentionRulesText.read(text) },
            format: { rules in
                let entries = rules.map { rule in
                    #"{"selector":\#(StructuredValue.quoted(rule.selector)),"#
                        + #""period":"\#(ConfigurationDuration.format(.milliseconds(rule.period)))"}"#
                }
                return "[" + entries.joined(separator: ",") + "]"
            }
        )
    }
}

private enum RetentionRulesText {
    private static let maximumCount = 32
    /// The maximum size in bytes of a selector.
    private static let maximumSize = 4096
    /// The allowed retention periods in milliseconds.
    ///
    /// The minimum of 24h rejects a period such as `6m`, which means six minutes but was probably meant as six months.
    private static let periods: ClosedRange<Int64> = 86_400_000...36_500 * 86_400_000

    static func read(_ text: String) throws(ValueRefusal) -> [RetentionRule] {
        let nodes = try StructuredValue.list(of: text)
        guard nodes.count <= maximumCount else {
            throw ValueRefusal(reason: "it has more than \(maximumCount) entries")
        }
        var rules: [RetentionRule] = []
        for (index, node) in nodes.enumerated() {
            let place = "entry \(index + 1)"
            let rule = try rule(node, place)
            if let wider = rules.firstIndex(where: {
                $0.matchers.allSatisfy(rule.matchers.contains)
            }) {
                throw StructuredValue.refusal(
                    place,
                    "never applies: entry \(wider + 1) matches all of its series, and the first match decides"
                )
            }
            rules.append(rule)
            guard
                rules.flatMap(\.matchers).reduce(0, { $0 + $1.programSize })
                    <= Parser.maximumProgramSize
            else { throw ValueRefusal(reason: "its regular expressions are too large") }
        }
        return rules
    }

    private static func rule(
        _ node: YAMLNode,
        _ place: String
    ) throws(ValueRefusal) -> RetentionRule {
        var selector: String?
        var period: Int64?
        for (name, value) in try StructuredValue.mapping(node, place) {
            switch name {
            case "selector": selector = try self.selector(value, "selector of \(place)")
            case "period": period = try self.period(value, "period of \(place)")
            case "priority":
                throw StructuredValue.refusal(
                    place,
                    "has a priority; the order of the list decides"
                )
            default: throw StructuredValue.refusal(place, "has the unknown name \"\(name)\"")
            }
        }
        guard let selector, let period else {
            throw StructuredValue.refusal(place, "needs a selector and a period")
        }
        let matchers = try parse(selector, place).matchers
        return RetentionRule(selector: selector, matchers: matchers, period: period)
    }

    /// Validates a rule's selector, and returns it in the form in which PromQL prints it.
    private static func selector(_ node: YAMLNode, _ place: String) throws(ValueRefusal) -> String {
        guard let text = node.text else {
            throw StructuredValue.refusal(place, "is not a text; put it in single quotes")
        }
        let selector = try parse(text, place)
        let matchers = selector.matchers
        guard !matchers.allSatisfy(\.matchesEmpty) else {
            throw StructuredValue.refusal(
                place,
                "also matches every series without these labels; add a matcher that needs a value"
            )
        }
        guard !matchers.allSatisfy({ $0.matchesEverything || $0.matchesEveryName }) else {
            throw StructuredValue.refusal(place, "matches every series; set retention instead")
        }
        let printed = Expression.vectorSelector(selector).description
        guard printed.utf8.count <= maximumSize else {
            throw StructuredValue.refusal(place, "has more than \(maximumSize) bytes")
        }
        return printed
    }

    private static func parse(
        _ text: String,
        _ place: String
    ) throws(ValueRefusal) -> VectorSelector {
        do {
            return try Parser.parseSelector(text)
        } catch {
            throw StructuredValue.refusal(place, "is invalid: \(error)")
        }
    }

    private static func period(_ node: YAMLNode, _ place: String) throws(ValueRefusal) -> Int64 {
        guard
            let period = ConfigurationDuration.parse(try StructuredValue.word(node, place))?
                .milliseconds
        else { throw StructuredValue.refusal(place, "is not a duration such as 14d, 8w or 3y") }
        guard period == 0 || periods.contains(period) else {
            throw StructuredValue.refusal(
                place,
                "is not from 24h to 100y, or 0 for ever; m stands for minutes"
            )
        }
        return period
    }
}

extension LabelMatcher {
    /// Whether this matcher is one of the usual ways to select all metrics, such as `__name__=~".+"`.
    fileprivate var matchesEveryName: Bool {
        name == Labels.metricName
            && (operation == .notEqual && value.isEmpty
                || operation == .matches && [".+", "(.+)", "^.+$"].contains(value))
    }
}
