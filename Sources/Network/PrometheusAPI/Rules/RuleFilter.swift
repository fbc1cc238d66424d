internal import MetricsModel
internal import PromQL
internal import Ruling

/// The rules and groups that a request wants to see.
struct RuleFilter {
    struct Page {
        var groups: [EvaluatedGroup]
        /// The token for requesting the next page; nil after the last page.
        var nextToken: String?
    }

    static let parameters: [Route.Parameter] = [
        .init("type", "only alerting rules (`alert`) or only recording rules (`record`)"),
        .init("rule_name[]", "only rules with this name; repeat it for several"),
        .init("rule_group[]", "only this group; repeat it for several"),
        .init("file[]", "only this file or namespace; repeat it for several"),
        .init("rule_name", "the same as `rule_name[]`"),
        .init("rule_group", "the same as `rule_group[]`"),
        .init("file", "the same as `file[]`"),
        .init("match[]", "only rules whose labels match this selector; repeat it for several"),
        .init("state", "only alerting rules that are `firing`, `pending`, `inactive` or `unknown`"),
        .init("health", "only rules with this health: `ok`, `err` or `unknown`"),
        .init("exclude_alerts", "`true` leaves out the alerts of each rule"),
        .init("group_limit", "maximum number of groups"),
        .init("group_next_token", "the `groupNextToken` of the previous page"),
    ]

    /// The most steps that matching may need; a step takes up to about 10 ns.
    private static let maximumWork = 1 << 28

    private let kind: Rule.Kind?
    private let ruleNames: Set<ByteString>
    private let groupNames: Set<ByteString>
    private let files: Set<ByteString>
    private let selectors: [[LabelMatcher]]
    private let state: String?
    private let health: String?
    let excludesAlerts: Bool
    private let groupLimit: Int?
    /// The namespace and name of the last group on the previous page.
    private let previous: (ByteString, ByteString)?

    init(_ form: FormParameters, control: EvaluationControl = .unbounded) throws {
        switch form.first("type") {
        case nil: kind = nil
        case "alert": kind = .alerting
        case "record": kind = .recording
        case let value?:
            throw APIError.badParameter("type", "not supported value \"\(value)\"")
        }
        ruleNames = Self.names("rule_name", form)
        groupNames = Self.names("rule_group", form)
        files = Self.names("file", form)
        var programSize = 0
        selectors = try form.all("match[]").map { text in
            let matchers: [LabelMatcher]
            do {
                matchers = try Parser.parseSelector(text, control: control).matchers
            } catch let error as ParseError {
                throw APIError.badParameter("match[]", "\(error)")
            }
            programSize = matchers.reduce(programSize) { $0 + $1.programSize }
            guard programSize <= Parser.maximumProgramSize else {
                throw APIError.badParameter("match[]", Parser.programsTooLarge)
            }
            return matchers
        }
        state = try Self.choice("state", ["firing", "pending", "inactive", "unknown"], form)
        health = try Self.choice("health", ["ok", "err", "unknown"], form)
        excludesAlerts = try Self.flag("exclude_alerts", form)
        groupLimit = try Self.limit(form)
        previous = try form.first("group_next_token").map(Self.group).map {
            (ByteString($0), ByteString($1))
        }
        guard previous == nil || groupLimit != nil else {
            throw APIError.badParameter("group_next_token", "it needs group_limit")
        }
    }

    /// Returns the requested page of groups, each reduced to its matching rules; groups without a match are dropped.
    func page(of groups: [EvaluatedGroup]) throws -> Page {
        let candidates = groups.filter { group in
            let (namespace, name) = (ByteString(group.namespace), ByteString(group.group.name))
            return previous.map { $0 < (namespace, name) } ?? true
                && (files.isEmpty || files.contains(namespace))
                && (groupNames.isEmpty || groupNames.contains(name))
        }
        try checkWork(for: candidates)
        let matching = candidates.compactMap(filtered)
        guard let groupLimit, matching.count > groupLimit else { return Page(groups: matching) }
        let page = Array(matching.prefix(groupLimit))
        return Page(groups: page, nextToken: page.last.map(Self.token))
    }

    /// Throws if matching the selectors could take more than about three seconds.
    ///
    /// The work is estimated before matching, because a rule's label can be megabytes long and a match cannot be
    /// interrupted.
    private func checkWork(for groups: [EvaluatedGroup]) throws {
        guard !selectors.isEmpty else { return }
        let matchers = selectors.joined()
        // Map each label name to the number of steps that its matchers need for each byte of the label's value. At
        // worst, RE2 runs every instruction for each byte, and `programSize` counts 24 bytes per instruction.
        let weights = Dictionary(
            matchers.map { (ByteString($0.name), $0.isCostly ? 1 + $0.programSize / 24 : 1) },
            uniquingKeysWith: +
        )
        let (matcherCount, rules) = (matchers.count, groups.lazy.flatMap(\.group.rules))
        var work = 0
        for rule in rules {
            work += matcherCount * (1 + rule.labels.count)
            for label in rule.labels {
                work += label.text.utf8.count * (weights[bytesOf: label.name] ?? 0)
            }
            guard work <= Self.maximumWork else {
                throw APIError(
                    .execution,
                    "match[] is too costly for the labels of these rules; use fewer or simpler matchers, or select groups"
                )
            }
        }
    }

    private func filtered(_ group: EvaluatedGroup) -> EvaluatedGroup? {
        let isWanted = zip(group.group.rules, group.state.rules).map { matches($0, $1) }
        if !isWanted.contains(true), !(isWanted.isEmpty && isUnfiltered) { return nil }
        var result = group
        result.keepRules { isWanted[$0] }
        return result
    }

    /// Whether every rule matches, so that groups without rules are shown too.
    private var isUnfiltered: Bool {
        kind == nil && ruleNames.isEmpty && selectors.isEmpty && state == nil && health == nil
    }

    private func matches(_ rule: Rule, _ state: RuleState) -> Bool {
        guard kind == nil || kind == rule.kind,
            ruleNames.isEmpty || ruleNames.contains(ByteString(rule.name)),
            health == nil || health == state.health.rawValue
        else { return false }
        if let wanted = self.state, rule.kind != .alerting || state.alertState != wanted {
            return false
        }
        guard !selectors.isEmpty else { return true }
        let labels = Labels(rule.labels.map { ($0.name, $0.text) })
        return selectors.contains { $0.allMatch(labels) }
    }

    // MARK: Parameters

    /// The values of a parameter, given either as `name` or as `name[]`.
    private static func names(_ name: String, _ form: FormParameters) -> Set<ByteString> {
        Set((form.all(name + "[]") + form.all(name)).map { ByteString($0) })
    }

    private static func choice(
        _ name: String,
        _ words: [String],
        _ form: FormParameters
    ) throws -> String? {
        guard let value = form.first(name) else { return nil }
        guard words.contains(value.lowercased()) else {
            throw APIError.badParameter(name, "not supported value \"\(value)\"")
        }
        return value.lowercased()
    }

    private static func limit(_ form: FormParameters) throws -> Int? {
        guard let text = form.first("group_limit") else { return nil }
        guard let limit = Int(text), limit > 0 else {
            throw APIError.badParameter("group_limit", "\"\(text)\" is not a number above 0")
        }
        return limit
    }

    private static func flag(_ name: String, _ form: FormParameters) throws -> Bool {
        switch form.first(name)?.lowercased() {
        case nil, "0", "f", "false": return false
        case "1", "t", "true": return true
        case let text?: throw APIError.badParameter(name, "\"\(text)\" is neither true nor false")
        }
    }

    /// Encodes a group's namespace and name as a page token, which stays valid when groups are added or removed.
    private static func token(_ group: EvaluatedGroup) -> String {
        (group.namespace + "\0" + group.group.name).utf8.map { byte in
            (byte < 16 ? "0" : "") + String(byte, radix: 16)
        }.joined()
    }

    private static func group(_ token: String) throws -> (String, String) {
        let digits = Array(token.utf8)
        let bytes = stride(from: 0, to: digits.count - 1, by: 2).compactMap {
            UInt8(String(decoding: digits[$0...($0 + 1)], as: UTF8.self), radix: 16)
        }
        let names = String(decoding: bytes, as: UTF8.self)
            .split(separator: "\0", omittingEmptySubsequences: false)
        guard bytes.count * 2 == digits.count, names.count == 2 else {
            throw APIError(
                .badData,
                "invalid group_next_token '\(token)'. were rule groups changed?"
            )
        }
        return (String(names[0]), String(names[1]))
    }
}
