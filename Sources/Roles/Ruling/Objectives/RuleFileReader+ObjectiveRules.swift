internal import MetricsModel
internal import PromQL
internal import Traffic
internal import YAMLCoding

/// A short and a long window with a factor; an alert fires if the burn rate exceeds the factor in both windows.
struct BurnWindows {
    let long: String
    let short: String
    let factor: Double

    /// The windows that Google's SRE workbook recommends for alerts that page; `ticket` has those for tickets.
    ///
    /// Sloth uses the same windows for a period of 30 days.
    static let page = [
        Self(long: "1h", short: "5m", factor: 14.4), Self(long: "6h", short: "30m", factor: 6),
    ]
    static let ticket = [
        Self(long: "1d", short: "2h", factor: 3), Self(long: "3d", short: "6h", factor: 1),
    ]

    func yaml(at node: YAMLNode) -> YAMLNode {
        YAMLNode(
            [
                ("long", node.scalar(long)), ("short", node.scalar(short)),
                ("factor", node.scalar(FloatText.api(factor))),
            ],
            at: node
        )
    }
}

/// Writes the rules of an objective as YAML, which is then parsed like an ordinary group.
extension RuleFileReader {
    typealias ObjectiveRule = (yaml: YAMLNode, shortcut: ObjectiveRules.Shortcut?)

    private static let maximumAlerts = 16
    private static let maximumWindows = 16

    /// Generates the rules of an objective, and adds the windows of its alerts to `objective.windows`.
    mutating func rules(
        of objective: inout Objective,
        _ node: YAMLNode
    ) -> [ObjectiveRule] {
        let recordings: [ObjectiveRule] = [Objective.burnRateName, Objective.budgetName].map {
            let expression = node.scalar(Self.selector($0, of: objective))
            return (
                YAMLNode([("record", node.scalar($0)), ("expr", expression)], at: node), .series($0)
            )
        }
        let alerts =
            node.value("alerts").map { elements(of: $0, "alerts") }
            ?? Self.standardAlerts(of: objective, at: node)
        let rules = alerts.prefix(Self.maximumAlerts).map {
            alert($0, of: &objective)
        }
        if alerts.count > Self.maximumAlerts || objective.windows.count > Self.maximumWindows {
            report(
                "an objective may have \(Self.maximumAlerts) alerts, and \(Self.maximumWindows) different windows",
                at: node
            )
        }
        return recordings + rules
    }

    /// A template that expands to exactly the given text.
    static func template(of text: String) -> String {
        text.contains("{{") ? "{{ \(QuotedText.literal(text)) }}" : text
    }

    static func burnSummary(of name: String) -> String {
        "The error budget of \(template(of: name)) is used up {{ $value | printf \"%.1f\" }} times as fast as its target allows"
    }

    private static func standardAlerts(of objective: Objective, at node: YAMLNode) -> [YAMLNode] {
        [("critical", BurnWindows.page), ("warning", BurnWindows.ticket)].map { severity, windows in
            let labels = [
                ("severity", node.scalar(severity)),
                (Objective.ownLabels.name, node.scalar(template(of: objective.name))),
            ]
            return YAMLNode(
                [
                    ("alert", node.scalar("ErrorBudgetBurn")),
                    ("windows", node.list(windows.map { $0.yaml(at: node) })),
                    ("labels", YAMLNode(labels, at: node)),
                    (
                        "annotations",
                        YAMLNode(
                            [("summary", node.scalar(burnSummary(of: objective.name)))],
                            at: node
                        )
                    ),
                ],
                at: node
            )
        }
    }

    private mutating func alert(_ node: YAMLNode, of objective: inout Objective) -> ObjectiveRule {
        var fields: YAMLNode.Pairs = entries(
            of: node,
            "an alert",
            ["alert", "windows", "expr", "for", "keep_firing_for", "labels", "annotations"]
        )
        .filter { $0.name != "windows" }.map { ($0.name, $0.value) }
        let windows = elements(of: node.section("windows"), "windows").prefix(9).map {
            self.windows($0, of: &objective)
        }
        if windows.isEmpty == (node.value("expr") == nil) || windows.count > 8 {
            report("an alert needs either expr, or up to 8 pairs of windows", at: node)
        } else if !windows.isEmpty {
            fields.append(
                (
                    "expr",
                    node.scalar(
                        windows.map { Self.condition($0, of: objective) }.joined(separator: " or ")
                    )
                )
            )
        }
        let common: YAMLNode.Pairs = objective.labels.pairs.map {
            ($0.name, node.scalar(Self.template(of: $0.value)))
        }
        fields.append(("labels", YAMLNode(common + pairs("labels", of: node), at: node)))
        return (YAMLNode(fields, at: node), windows.isEmpty ? nil : .burning(windows))
    }

    private mutating func windows(
        _ node: YAMLNode,
        of objective: inout Objective
    ) -> ObjectiveRules.Shortcut.Windows {
        _ = entries(of: node, "a pair of windows", ["long", "short", "factor"])
        let factor = Double(text(node.section("factor"), "factor")) ?? 0
        if !(factor > 0 && factor.isFinite) {
            report("factor must be a number above 0", at: node)
        } else if factor * objective.allowedRatio >= 1 {
            warn(
                "\(place): with this target, the burn rate never exceeds the factor \(FloatText.api(factor)) of an alert",
                at: node
            )
        }
        let lengths = [
            length(node.section("short"), "short"), length(node.section("long"), "long"),
        ]
        if lengths[0] > lengths[1] { report("short must not be longer than long", at: node) }
        objective.windows.formUnion(lengths)
        return (lengths[0], lengths[1], factor)
    }

    private static func condition(
        _ windows: ObjectiveRules.Shortcut.Windows,
        of objective: Objective
    ) -> String {
        let own = Objective.ownLabels
        let both = [windows.short, windows.long].map {
            Self.selector(Objective.burnRateName, of: objective, window: $0)
                + " > \(FloatText.api(windows.factor))"
        }
        .joined(separator: " and ignoring (\(own.window)) ")
        return "max without (\(Objective.ownLabelNames.joined(separator: ", "))) (\(both))"
    }

    private static func selector(
        _ metric: String,
        of objective: Objective,
        window: Int64? = nil
    ) -> String {
        let own = Objective.ownLabels
        let pairs =
            [(own.name, objective.name), (own.indicator, objective.indicator.recording.id)]
            + (window.map { [(own.window, DurationText.text(milliseconds: $0))] } ?? [])
        return metric + "{"
            + pairs.map { "\($0)=\(QuotedText.literal($1))" }.joined(separator: ", ")
            + "}"
    }
}
