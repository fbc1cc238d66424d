internal import MetricsModel
internal import YAMLCoding

/// Translates the files of Sloth, whose fields are in snake case, or in camel case within a Kubernetes resource.
extension RuleFileReader {
    mutating func objectives(ofSloth node: YAMLNode) -> [YAMLNode] {
        let file = slothFields(
            node,
            "a file of Sloth",
            ["version", "service", "labels", "slo_plugins", "slos"]
        )
        if let version = file["version"], version.text != "prometheus/v1" {
            report("the version of Sloth's files must be prometheus/v1", at: version)
        }
        refusePlugins(file.section("slo_plugins"))
        let service = text(file.section("service"), "service")
        guard (1...500).contains(service.utf8.count) else {
            report("service must have 1 to 500 bytes", at: node)
            return []
        }
        return elements(of: file.section("slos"), "slos").compactMap { node in
            let before = problemCount
            let slo = slothFields(
                node,
                "an SLO",
                ["name", "objective", "description", "labels", "plugins", "sli", "alerting"]
            )
            refusePlugins(slo.section("plugins"))
            let name = text(slo.section("name"), "name")
            if name.isEmpty { report("an SLO needs a name", at: node) }
            let id = "\(service)-\(name)"
            let own = [
                ("sloth_id", node.scalar(id)), ("sloth_service", node.scalar(service)),
                ("sloth_slo", node.scalar(name)),
            ]
            let labels = pairs("labels", of: file) + pairs("labels", of: slo) + own
            let fields: YAMLNode.Pairs = [
                ("name", node.scalar(id)), ("description", slo["description"]),
                ("target", slo["objective"]), ("period", node.scalar("30d")),
                ("labels", YAMLNode(labels, at: node)),
                ("alerts", node.list(slothAlerts(slo.section("alerting"), of: id))),
            ]
            let objective = YAMLNode(fields + slothIndicator(slo.section("sli")), at: node)
            return problemCount == before ? objective : nil
        }
    }

    private mutating func slothIndicator(_ node: YAMLNode) -> YAMLNode.Pairs {
        let sli = slothFields(node, "sli", ["events", "raw", "plugin"])
        if let plugin = sli["plugin"] { refuse(plugin: plugin) }
        let events = slothFields(sli.section("events"), "events", ["error_query", "total_query"])
        let raw = slothFields(sli.section("raw"), "raw", ["error_ratio_query"])
        if sli["plugin"] == nil,
            ![[2, 0], [0, 1]].contains([events.mapping?.count, raw.mapping?.count])
        {
            report("sli needs either events with both queries, or raw with its query", at: node)
        }
        return [
            ("total", events["total_query"]), ("bad", events["error_query"]),
            ("error_ratio", raw["error_ratio_query"]),
        ]
    }

    private mutating func slothAlerts(_ node: YAMLNode, of id: String) -> [YAMLNode] {
        let common = slothFields(
            node,
            "alerting",
            ["name", "labels", "annotations", "page_alert", "ticket_alert"]
        )
        return [("page", BurnWindows.page), ("ticket", BurnWindows.ticket)].compactMap {
            severity,
            windows in
            let own = slothFields(
                common.section(ByteString(severity + "_alert")),
                "an alert",
                ["disable", "labels", "annotations"]
            )
            guard flag("disable", of: own) != true else { return nil }
            if common.value("name") == nil {
                report("alerting needs a name unless its \(severity) alert is disabled", at: node)
            }
            let summary = Self.burnSummary(of: id)
            let texts: YAMLNode.Pairs = [
                ("title", node.scalar("(\(severity)) \(summary)")),
                ("summary", node.scalar(summary)),
            ]
            let labels =
                [("sloth_severity", node.scalar(severity))] + pairs("labels", of: common)
                + pairs("labels", of: own)
            return YAMLNode(
                [
                    ("alert", common["name"]),
                    ("windows", node.list(windows.map { $0.yaml(at: node) })),
                    ("labels", YAMLNode(labels, at: node)),
                    (
                        "annotations",
                        YAMLNode(
                            texts + pairs("annotations", of: common)
                                + pairs("annotations", of: own),
                            at: node
                        )
                    ),
                ],
                at: node
            )
        }
    }

    private mutating func refusePlugins(_ node: YAMLNode) {
        let plugins = slothFields(node, "plugins", ["chain", "override_previous"])
        for plugin in elements(of: plugins.section("chain"), "chain") { refuse(plugin: plugin) }
    }

    private mutating func refuse(plugin: YAMLNode) {
        report(
            "the plugin \(Self.quote(plugin["id"]?.text ?? "")) is not supported, because Sloth's plugins are Go programs",
            at: plugin
        )
    }

    /// Returns the mapping with its keys converted to snake case, and reports keys that are not in `known`.
    private mutating func slothFields(
        _ node: YAMLNode,
        _ what: String,
        _ known: Set<ByteString>
    ) -> YAMLNode {
        let pairs: YAMLNode.Pairs = entries(of: node, what, nil).map { name, value in
            let snake = name.prefix(100).map { $0.isUppercase ? "_" + $0.lowercased() : String($0) }
                .joined()
            if !known.contains(ByteString(snake)) {
                report("\(what) has no field \(Self.quote(name))", at: value)
            }
            return (snake, value)
        }
        return YAMLNode(pairs, at: node)
    }
}
