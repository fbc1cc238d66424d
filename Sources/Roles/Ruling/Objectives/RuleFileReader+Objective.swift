internal import MetricsModel
internal import PromQL
internal import Traffic
internal import YAMLCoding

/// Reads an objective in Engram's own format; Sloth and Pyrra objectives are first translated into this format.
extension RuleFileReader {
    /// The group that evaluates an objective.
    mutating func group(ofObjective node: YAMLNode) -> RuleGroup {
        let (name, before) = (text(node.section("name"), "name"), problemCount)
        guard objectivesSize <= Self.maximumInheritedSize, !stops(at: node) else {
            return RuleGroup(name: name)
        }
        place = "objective \(Self.quote(name))"
        defer { place = "" }
        _ = entries(of: node, "an objective", Set(ObjectiveForm.fields))
        if !(1...500).contains(name.utf8.count) {
            report("name must have 1 to 500 bytes", at: node)
        }
        let (target, indicator) = (target(node.section("target")), indicator(of: node))
        guard let indicator else { return RuleGroup(name: name) }
        var objective = Objective(name: name, target: target, indicator: indicator)
        objective.description = text(node.section("description"), "description")
        if let period = node.value("period") {
            objective.period =
                period.text?.lowercased() == "month"
                ? nil : length(period, "period, unless it is month,", shortest: "1h")
        }
        if problemCount == before, objective.period ?? .max < 3_600_000 {
            report(
                "period must be at least 1h; m means minutes, and month a calendar month",
                at: node.section("period")
            )
        }
        if let zone = node.value("time_zone") {
            if let calendar = MonthCalendar(zone: text(zone, "time_zone")) {
                objective.calendar = calendar
            } else {
                report(
                    "time_zone must be UTC, or the name of a zone such as Europe/Berlin",
                    at: zone
                )
            }
        }
        let labels = fields(node.section("labels"), "labels")
        checkLabels(labels, at: node)
        if labels.count > 100
            || labels.contains(where: { $0.name.utf8.count + $0.text.utf8.count > 4096 })
        {
            report("an objective may have 100 labels of up to 4096 bytes", at: node)
        }
        guard problemCount == before else { return RuleGroup(name: name) }
        objective.labels = Labels(labels.map { ($0.name, $0.text) })
        let rules = rules(of: &objective, node)
        guard problemCount == before else { return RuleGroup(name: name) }
        warnOfReplacedLabels(in: objective, rules, at: node)
        for length in objective.windows.sorted()
        where indicator.isTooCoarse(for: length) && !stops(at: node) {
            objective.shortIndicators[length] = self.indicator(of: node, over: length)
        }
        let times = ["name", "interval", "query_offset"].map { ($0, node.value(ByteString($0))) }
        var group = group(YAMLNode(times + [("rules", node.list(rules.map(\.yaml)))], at: node))
        group.objectiveRules = ObjectiveRules(
            objective,
            rules: group.rules,
            shortcuts: rules.map(\.shortcut)
        )
        objectivesSize += group.memorySize
        if objectivesSize > Self.maximumInheritedSize {
            report("the objectives up to here take more than 64 MiB; divide the file", at: node)
        } else if !charge(group.memorySize) {
            objectivesSize = .max
            report("the objectives up to here take more memory than the tenant has left", at: node)
        }
        return group
    }

    /// Parses a period or a window into milliseconds.
    ///
    /// - Parameter shortest: The minimum duration that the error message states. Set it if the caller enforces a
    ///   stricter minimum than this function does.
    mutating func length(_ node: YAMLNode, _ name: String, shortest: String = "1m") -> Int64 {
        guard let length = try? RuleDuration.milliseconds(node.text ?? ""),
            Objective.lengths.contains(length)
        else {
            report("\(name) must be a duration from \(shortest) to 366d", at: node)
            return Objective.lengths.lowerBound
        }
        return length
    }

    /// Warns if the objective or one of its alerts overwrites a label that distinguishes the objective's error budgets.
    private mutating func warnOfReplacedLabels(
        in objective: Objective,
        _ rules: [ObjectiveRule],
        at node: YAMLNode
    ) {
        for name in elements(of: node.section("by"), "by").compactMap(\.text)
        where !Objective.ownLabelNames.contains(name) {
            let isOfAlert = rules.contains {
                $0.yaml.section("labels").value(ByteString(name))?.text?.contains("{{") == false
            }
            let isOfObjective = objective.labels.value(of: name) != nil
            guard isOfObjective || isOfAlert else { continue }
            warn(
                "\(place): \(isOfObjective ? "labels" : "an alert") replaces the label \(Self.quote(name)) of by, so the rules fail if it has several values",
                at: node
            )
        }
    }

    private mutating func target(_ node: YAMLNode) -> Double {
        // A target of at most 1 is rejected, because it is nearly always a fraction written in place of a percentage.
        guard let target = Double(text(node, "target").filter { $0 != "%" && $0 != " " }),
            target > 1, target <= 99.999_999_9
        else {
            report("target must be a percentage above 1 and below 100, such as 99.9", at: node)
            return 50
        }
        return target
    }

    private mutating func indicator(of node: YAMLNode, over length: Int64? = nil) -> Indicator? {
        let given = Set(ObjectiveForm.indicatorFields.filter { node.value($0) != nil })
        let grouping = elements(of: node.section("by"), "by").map { text($0, "by") }
        var field: ByteString = given.contains("caller") ? "caller" : "workload"
        func value(_ name: ByteString) -> String {
            field = name
            return text(node.section(name), name.string)
        }
        func query(_ name: ByteString) throws -> Expression {
            try Indicator.query(value(name), by: grouping, over: length, features: features)
        }
        // Queries (recognised by `.window`) and selectors cannot be mixed. A query may return a rate or a count, so its
        // result cannot be compared with the events that a selector counts.
        if Set(["total", "good", "bad"].compactMap { node.value($0)?.text?.contains(".window") })
            .count > 1
        {
            report(
                "total and its good or bad part must both be selectors, or both queries with \(Indicator.window)",
                at: node
            )
        }
        do {
            switch given.subtracting(given.contains(field) ? ["kind", "latency"] : ["by"]) {
            case ["workload"], ["caller"]: return try workload(field, of: node)
            case ["total", "bad"]:
                return try Indicator(total: query("total"), part: query("bad"), isGood: false)
            case ["total", "good"]:
                return try Indicator(total: query("total"), part: query("good"), isGood: true)
            case ["error_ratio"]:
                guard value("error_ratio").contains(".window") else {
                    throw TrafficError("it must be a query with \(Indicator.window)")
                }
                return try Indicator(total: nil, part: query("error_ratio"), isGood: false)
            case ["histogram", "at_most"]:
                guard let bound = Double(value("at_most")), bound >= 0, bound.isFinite else {
                    throw TrafficError("it must be a number in the unit of the histogram")
                }
                return try Indicator(histogram: value("histogram"), atMost: bound, by: grouping)
            default:
                report(
                    "the indicator must be one of these: workload or caller, perhaps with latency; total with good or bad; histogram with at_most; error_ratio",
                    at: node
                )
            }
        } catch {
            report("\(field.string): \(error)", at: node.section(field))
        }
        return nil
    }

    private mutating func workload(_ field: ByteString, of node: YAMLNode) throws -> Indicator {
        let names =
            text(node.section(field), field.string).split(
                separator: "/",
                maxSplits: 2,
                omittingEmptySubsequences: false
            )
            .reversed().map(String.init) + ["", ""]
        guard !names[0].isEmpty else {
            throw TrafficError("it must be namespace/name, or cluster/namespace/name")
        }
        guard let kind = MetricKind(id: node.value("kind").map { text($0, "kind") } ?? "istio")
        else { throw TrafficError.unknownKind }
        let party = Party(.workload, name: names[0], namespace: names[1], cluster: names[2])
        return try Indicator(
            workload: party,
            isCaller: field == "caller",
            kind: kind,
            latency: node.value("latency").map { seconds($0, "latency") }
        )
    }

    /// Parses a positive, possibly fractional duration into seconds.
    mutating func seconds(_ node: YAMLNode, _ name: String) -> Double {
        let text = text(node, name).filter { $0 != " " }
        let seconds =
            (try? RuleDuration.milliseconds(text)).map { Double($0) / 1000 }
            ?? (text.hasSuffix("ms")
                ? Double(text.dropLast(2)).map { $0 / 1000 }
                : text.hasSuffix("s") ? Double(text.dropLast()) : nil)
        guard let seconds, seconds > 0, seconds.isFinite else {
            report("\(name) must be a duration with its unit, such as 250ms", at: node)
            return 1
        }
        return seconds
    }
}
