internal import MetricsModel
internal import PromQL
internal import Traffic
internal import YAMLCoding

/// Translates Pyrra's resource `ServiceLevelObjective`.
extension RuleFileReader {
    private struct PyrraIndicator {
        var fields: YAMLNode.Pairs = []
        /// The labels from equality matchers of the total selector, except the metric name and the grouping labels.
        var labels: YAMLNode.Pairs = []
        /// The selectors whose absence raises an alert.
        var watched: [[LabelMatcher]] = []
    }

    /// Pyrra's alerts, with their durations in minutes for a period of 28 days; the durations are scaled for other
    /// periods.
    private static let pyrraAlerts:
        [(
            key: ByteString, severity: String, long: Double, short: Double, pending: Double,
            factor: Double
        )] = [
            ("fastBurn", "critical", 60, 5, 2, 14), ("mediumBurn", "critical", 360, 30, 15, 7),
            ("slowBurn", "warning", 1440, 120, 60, 2),
            ("longTermBurn", "warning", 5760, 360, 180, 1),
        ]

    mutating func objective(ofPyrra node: YAMLNode) -> YAMLNode? {
        guard !stops(at: node) else { return nil }
        let (spec, metadata, before) = (
            node.section("spec"), node.section("metadata"), problemCount
        )
        let unused: [ByteString] = [
            "performanceOverAccuracy", "ruleOutput", "partial_response_strategy",
        ]
        _ = entries(
            of: spec,
            "spec",
            Set(unused + ["target", "window", "description", "indicator", "alerting"])
        )
        for name in unused where spec.value(name) != nil {
            warn(
                "\(name.string) has no effect, because Engram counts without Pyrra's recording rules",
                at: spec.section(name)
            )
        }
        let indicator = pyrraIndicator(spec.section("indicator"))
        let labels =
            [("slo", metadata["name"])] + propagated("labels", of: metadata) + indicator.labels
        let annotations = YAMLNode(propagated("annotations", of: metadata), at: metadata)
        let fields: YAMLNode.Pairs = [
            ("name", metadata["name"]), ("description", spec["description"]),
            ("target", spec["target"]), ("period", spec["window"]),
            ("labels", YAMLNode(labels, at: metadata)),
            ("alerts", spec.list(pyrraAlerts(of: spec, indicator, annotations))),
        ]
        return problemCount == before ? YAMLNode(fields + indicator.fields, at: node) : nil
    }

    private mutating func propagated(_ key: ByteString, of metadata: YAMLNode) -> YAMLNode.Pairs {
        pairs(key, of: metadata).filter { $0.0.hasPrefix("pyrra.dev/") }.map {
            (String($0.trimmingPrefix("pyrra.dev/")), $1)
        }
    }

    private mutating func pyrraIndicator(_ parent: YAMLNode) -> PyrraIndicator {
        let known: [ByteString: Set<ByteString>] = [
            "ratio": ["errors", "total"], "latency": ["success", "total"],
            "latencyNative": ["latency", "total"], "bool_gauge": ["metric"],
        ]
        let kinds = entries(of: parent, "indicator", Set(known.keys)).filter { !$0.value.isNull }
        guard kinds.count == 1, let (kind, node) = kinds.first else {
            report(
                "indicator needs one of ratio, latency, latencyNative and bool_gauge",
                at: parent
            )
            return PyrraIndicator()
        }
        _ = entries(of: node, kind, known[bytesOf: kind]?.union(["grouping"]))
        let grouping = elements(of: node.section("grouping"), "grouping").map {
            text($0, "grouping")
        }
        let total = (kind == "bool_gauge" ? node : node.section("total")).section("metric")
        let all = matchers(total)
        var result = PyrraIndicator(fields: [("by", node["grouping"])], watched: [all])
        result.labels = all.filter {
            $0.operation == .equal && $0.name != Labels.metricName
                && !grouping.contains(bytesOf: $0.name)
        }
        .map { ($0.name, total.scalar($0.value)) }
        switch kind {
        case "ratio", "latency":
            let part = node.section(kind == "ratio" ? "errors" : "success").section("metric")
            result.fields += [("total", total), (kind == "ratio" ? "bad" : "good", part)]
            if case let some = matchers(part), some.metric != all.metric {
                result.watched.append(some)
            }
        case "latencyNative":
            result.fields += [
                ("histogram", total),
                (
                    "at_most",
                    node.scalar(FloatText.api(seconds(node.section("latency"), "latency")))
                ),
            ]
            result.watched = []
        default:
            let names = grouping.map { QuotedText.literal($0) }.joined(separator: ", ")
            result.fields = [("total", "count"), ("good", "sum")].map {
                (
                    $0,
                    total.scalar(
                        "sum by (\(names)) (\($1)_over_time(\(all.selectorText)[\(Indicator.window)]))"
                    )
                )
            }
        }
        return result
    }

    private mutating func matchers(_ node: YAMLNode) -> [LabelMatcher] {
        guard
            case .vectorSelector(let selector)? = try? Parser.parse(
                text(node, "metric"),
                features: features
            )
        else {
            report(
                "metric must be a selector; for other queries, write the objective in Engram's own form",
                at: node
            )
            return []
        }
        return selector.matchers
    }

    private mutating func pyrraAlerts(
        of spec: YAMLNode,
        _ indicator: PyrraIndicator,
        _ annotations: YAMLNode
    ) -> [YAMLNode] {
        let (node, period) = (
            spec.section("alerting"), Double(length(spec.section("window"), "window"))
        )
        let severities = node.section("severities")
        _ = entries(
            of: node,
            "alerting",
            ["name", "absentName", "burnrates", "absent", "disabled", "severities"]
        )
        _ = entries(of: severities, "severities", Set(Self.pyrraAlerts.map(\.key) + ["absent"]))
        func scaled(_ minutes: Double) -> Double {
            (minutes * period / (28 * 86_400_000)).rounded()
        }
        func text(_ minutes: Double) -> String {
            DurationText.text(milliseconds: Int64(minutes.rounded()) * 60_000)
        }
        func alert(
            _ name: YAMLNode,
            _ condition: (String, YAMLNode),
            for minutes: Double,
            _ labels: YAMLNode.Pairs
        ) -> YAMLNode {
            YAMLNode(
                [
                    ("alert", name), condition, ("for", node.scalar(text(minutes))),
                    ("labels", YAMLNode(labels, at: node)), ("annotations", annotations),
                ],
                at: node
            )
        }
        let hasBurnRates =
            flag("disabled", of: node) != true && flag("burnrates", of: node) != false
        let burning = (hasBurnRates ? Self.pyrraAlerts : []).map { one in
            let windows = BurnWindows(
                long: text(max(1, scaled(one.long))),
                short: text(max(1, scaled(one.short))),
                factor: one.factor
            )
            let labels = [
                ("severity", severities.value(one.key) ?? node.scalar(one.severity)),
                ("short", node.scalar(windows.short)), ("long", node.scalar(windows.long)),
                (
                    "exhaustion",
                    node.scalar(
                        DurationText.text(milliseconds: Int64(period / 1000 / one.factor) * 1000)
                    )
                ),
            ]
            return alert(
                node.value("name") ?? node.scalar("ErrorBudgetBurn"),
                ("windows", node.list([windows.yaml(at: node)])),
                for: scaled(one.pending),
                labels
            )
        }
        // As in Pyrra, an absence alert stays pending for as long as a total outage would take to raise the first burn
        // rate alert.
        let (first, allowed) = (
            Self.pyrraAlerts[0], 1 - (Double(spec["target"]?.text ?? "") ?? 100) / 100
        )
        let wait =
            first.factor * ((0...1).contains(allowed) ? allowed : 0) * scaled(first.long)
            + scaled(first.pending)
        let absent = (flag("absent", of: node) == false ? [] : indicator.watched).map { matchers in
            // Move `le` from the selector to the alert's labels, so that a series with another spelling of the same
            // bound (`1` and `1.0`) does not count as absent.
            let bound = matchers.first { $0.name == "le" && $0.operation == .equal }.map {
                node.scalar(Self.template(of: $0.value))
            }
            return alert(
                node.value("absentName") ?? node.scalar("SLOMetricAbsent"),
                (
                    "expr",
                    node.scalar("absent(\(matchers.filter { $0.name != "le" }.selectorText))")
                ),
                for: wait,
                [
                    ("severity", severities.value("absent") ?? node.scalar("critical")),
                    ("le", bound),
                ]
            )
        }
        return burning + absent
    }
}
