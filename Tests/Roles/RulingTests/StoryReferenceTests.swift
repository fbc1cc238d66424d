import ClusterInterface
import Foundation
import MetricsModel
import PromQL
import QueryScripts
import RuleScripts
import Ruling
import Testing

/// Compares states, notifications and written series of rule groups with those of Prometheus.
@Suite(.enabled(if: References.exist, "\(References.comment)")) struct StoryReferenceTests {
    @Test func `alerts and recordings are those of Prometheus`() async throws {
        let stories = try References.cases("alerts.jsonl", Story.self)
        #expect(stories.count > 70)
        for story in stories {
            var run = try StoryRun(story)
            for step in story.steps {
                // At this step Prometheus forgets its alerts and Engram keeps them, so the comparison ends. The next
                // test covers these steps.
                if story.forgets(at: step) { break }
                try await run.take(step)
            }
            if !story.steps.contains(where: story.forgets) {
                #expect(run.written == story.expectedSeries, "\(story.id)")
            }
        }
    }

    @Test func `neither a restart nor the new name of a group changes anything`() async throws {
        let stories = try References.cases("alerts.jsonl", Story.self).filter { story in
            story.steps.contains(where: story.forgets)
        }
        #expect(stories.count > 10)
        for story in stories {
            var (restarted, untouched) = (try StoryRun(story), try StoryRun(story))
            restarted.isChecked = false
            untouched.isChecked = false
            for step in story.steps {
                let notifications = try await restarted.take(step)
                if step.do == "restart" { try restarted.restoreFromStore() }
                // A "load" step only renames the group. `untouched` skips the step, and so keeps the old name.
                if step.do == "load" { continue }
                #expect(try await untouched.take(step) == notifications, "\(story.id), \(step.at)")
            }
            #expect(restarted.written == untouched.written, "\(story.id)")
        }
    }
}

/// Rules, data, and what happens to them.
struct Story: Decodable {
    struct Input: Decodable {
        var series: String
        var values: String
    }

    struct Step: Decodable {
        var at: Int64
        var `do`: String
        var rules: String?
        var error: String?
        var result: [RuleResult]?
        var notify: [Notification]?
    }

    struct RuleResult: Decodable {
        var group: String
        var name: String
        var state: String?
        var health: String
        var lastError: String?
        var alerts: [Alert]?
    }

    struct Alert: Decodable, Equatable {
        var labels: [String: String]
        var annotations: [String: String]?
        var state: String
        var activeAt: Int64
        var keepFiringSince: Int64?
        var value: String
    }

    struct Notification: Decodable {
        var labels: [String: String]
        var annotations: [String: String]?
        var startsAt: Int64
        var endsAt: Int64
        var generatorURL: String
    }

    struct Series: Decodable {
        enum Part: Decodable {
            case time(Int64)
            case value(String)

            init(from decoder: any Decoder) throws {
                let container = try decoder.singleValueContainer()
                if let time = try? container.decode(Int64.self) {
                    self = .time(time)
                } else {
                    self = .value(try container.decode(String.self))
                }
            }
        }

        var labels: [String: String]
        var samples: [[Part]]
    }

    var id: String
    var rules: String
    var start: Int64
    var inputStep: Int64
    var input: [Input]
    var resendDelay: Int64?
    /// Whether the story begins with a newly started Prometheus, which writes no `ALERTS` series at first.
    var fresh: Bool?
    var steps: [Step]
    var series: [Series]

    /// The time in seconds up to which written samples are not compared, because only Engram writes them.
    ///
    /// This is the time of the second evaluation if `fresh` is true, and -1 otherwise.
    var silentUntil: Int64 { fresh == true ? steps[1].at : -1 }

    /// Whether this step makes Prometheus forget its alerts.
    func forgets(at step: Step) -> Bool {
        step.do == "restart" || step.do == "load" && id == "group-renamed"
    }

    /// The samples of each series as text, such as `60 1` for the value 1 at 60 s.
    var expectedSeries: [Labels: [String]] {
        Dictionary(
            uniqueKeysWithValues: series.map { one in
                let samples = one.samples.map { parts in
                    parts.map { part in
                        switch part {
                        case .time(let time): "\(time)"
                        case .value(let value): value
                        }
                    }.joined(separator: " ")
                }
                return (Labels(one.labels.map { ($0.key, $0.value) }), samples)
            }
        )
    }
}

/// A ruler in the middle of a story.
struct StoryRun {
    let story: Story
    /// Whether results are compared with those of the story.
    var isChecked = true
    private let tenant: MemoryTenant
    private let inputs: Set<Labels>
    private let evaluator: GroupEvaluator
    private var groups: [RuleGroup]
    private var states: [String: GroupState] = [:]

    init(_ story: Story) throws {
        self.story = story
        let start = story.start * 1000
        let inputs = try story.input.map {
            try SeriesNotation.series(
                $0.series,
                $0.values,
                from: start,
                step: story.inputStep * 1000
            )
        }
        self.inputs = Set(inputs.map(\.labels))
        tenant = MemoryTenant(inputs)
        var settings = RulingSettings()
        settings.externalURL = "http://ruler.example"
        settings.resendDelay = (story.resendDelay ?? 60) * 1000
        evaluator = GroupEvaluator(
            evaluator: tenant,
            writer: tenant,
            settings: settings,
            clock: { 0 }
        )
        groups = try RuleFile(yaml: story.rules).groups
    }

    @discardableResult
    mutating func take(_ step: Story.Step) async throws -> [AlertNotification] {
        if step.do == "eval" { return try await evaluate(step) }
        guard let rules = step.rules else { return [] }
        do throws(RuleFileError) {
            groups = try RuleFile(yaml: rules).groups
            #expect(step.error == nil, "\(story.id)")
            moveAlerts()
        } catch {
            #expect(error.description == step.error, "\(story.id)")
        }
        return []
    }

    /// Transfers the alerts of rules that have moved to another group.
    private mutating func moveAlerts() {
        let departed = states.flatMap { name, state in
            state.departures(from: groups.first { $0.name == name })
        }
        for group in groups {
            var state = states[group.name] ?? GroupState()
            state.adapt(to: group)
            state.takeOver(RuleStatePool(departed))
            states[group.name] = state
        }
    }

    mutating func restoreFromStore() throws {
        let bytes = try JSONEncoder().encode(states)
        states = try JSONDecoder().decode([String: GroupState].self, from: bytes)
    }

    private mutating func evaluate(_ step: Story.Step) async throws -> [AlertNotification] {
        let slot = (story.start + step.at) * 1000
        var notifications: [AlertNotification] = []
        for group in groups {
            var state = states[group.name] ?? GroupState()
            state.adapt(to: group)
            notifications += try await evaluator.evaluate(group, of: .anonymous, &state, at: slot)
            states[group.name] = state
        }
        guard isChecked else { return notifications }
        for expected in step.result ?? [] { try compare(expected, step) }
        compare(notifications, step)
        return notifications
    }

    private func seconds(_ time: Int64) -> Int64 { time / 1000 - story.start }

    private func compare(_ expected: Story.RuleResult, _ step: Story.Step) throws {
        let place = "\(story.id), \(step.at) s, \(expected.name)"
        let group = try #require(groups.first { $0.name == expected.group })
        let rules = zip(group.rules, try #require(states[group.name]).rules)
        let candidates = rules.filter { $0.0.name == expected.name }.map(\.1)
        let alerts = (expected.alerts ?? []).sorted {
            $0.labels.description < $1.labels.description
        }
        let matches = candidates.contains { state in
            state.health.rawValue == expected.health && state.lastError == expected.lastError ?? ""
                && Set(shown(state)) == Set(alerts.map(Self.text))
        }
        #expect(matches, "\(place): \(candidates) instead of \(expected)")
    }

    private func shown(_ state: RuleState) -> [String] {
        state.alerts.active.map { alert in
            let labels = alert.labels.pairs.map { ($0.name, $0.value) }
            return Self.text(
                Story.Alert(
                    labels: Dictionary(uniqueKeysWithValues: labels),
                    annotations: alert.annotations.isEmpty ? nil : Self.texts(alert.annotations),
                    state: alert.state.rawValue,
                    activeAt: seconds(alert.activeAt),
                    keepFiringSince: alert.keepFiringSince.map(seconds),
                    value: AlertText.value(alert.value)
                )
            )
        }
    }

    private static func texts(_ texts: TextMap) -> [String: String] {
        Dictionary(texts.pairs) { first, _ in first }
    }

    private static func text(_ alert: Story.Alert) -> String {
        "\(alert.labels.sorted { $0.key < $1.key }) \(text(alert.annotations)) \(alert.state) "
            + "\(alert.activeAt) \(alert.keepFiringSince ?? -1) \(alert.value)"
    }

    /// Formats annotations for comparison, with each template error reduced to `error`.
    ///
    /// The error texts differ, because those of Prometheus include a position.
    private static func text(_ annotations: [String: String]?) -> String {
        (annotations ?? [:]).sorted { $0.key < $1.key }.map { name, value in
            "\(name)=" + (value.hasPrefix("<error expanding template: ") ? "error" : value)
        }.joined(separator: ",")
    }

    private func compare(_ notifications: [AlertNotification], _ step: Story.Step) {
        let sent = notifications.map {
            "\(Self.texts($0.labels).sorted { $0.key < $1.key }) "
                + "\(Self.text(Self.texts($0.annotations))) "
                + "\(seconds($0.startsAt)) \(seconds($0.endsAt)) \($0.generatorURL)"
        }
        let expected = (step.notify ?? []).map {
            "\($0.labels.sorted { $0.key < $1.key }) \(Self.text($0.annotations)) "
                + "\($0.startsAt) \($0.endsAt) \($0.generatorURL)"
        }
        #expect(sent.sorted() == expected.sorted(), "\(story.id), \(step.at) s")
    }

    /// Everything that the rules wrote, in the form of ``Story/expectedSeries``.
    var written: [Labels: [String]] {
        var result: [Labels: [String]] = [:]
        for series in tenant.contents where !inputs.contains(series.labels) {
            let samples = series.samples
            let floats = zip(samples.timestamps, samples.values).map { time, value in
                (time, StaleMarker.isMarker(value) ? "stale" : FloatText.api(value))
            }
            let histograms = zip(samples.histograms.timestamps, samples.histograms.values).map {
                ($0, $1.text)
            }
            let shown = (floats + histograms).sorted { $0.0 < $1.0 }
                .filter { seconds($0.0) > story.silentUntil }
            guard !shown.isEmpty else { continue }
            result[series.labels] = shown.map { "\(seconds($0.0)) \($0.1)" }
        }
        return result
    }
}
