import MetricsModel
import TestSupport

/// A random rule group in several versions, and random series that begin, end, go stale and come back.
struct RandomRules {
    /// The time between two samples, and between two evaluations, in milliseconds.
    static let step: Int64 = 250

    /// The name of the group, which is also the prefix of the names of all its metrics and alerts.
    let name: String
    private(set) var versions: [[String]] = []
    private(set) var series: [(labels: Labels, samples: SampleColumns)] = []
    private var random: SeededGenerator
    private var ruleCount = 0

    /// - Parameter time: Of the samples, in milliseconds since the Unix epoch.
    init(seed: UInt64, versionCount: Int, time: Range<Int64>) {
        name = "g\(seed)"
        random = SeededGenerator(seed: seed)
        series = (0..<4).map { makeSeries($0, time) }
        var rules = (0..<6).map { _ in newRule() }
        for _ in 0..<versionCount {
            versions.append(rules.map(\.yaml))
            for _ in 0..<3 { edit(&rules) }
        }
    }

    /// The group in a rule file.
    ///
    /// Its first rule records the version, which also shows when it is evaluated. Its last rules count the series that
    /// have no staleness marker, and show that the evaluation was complete. The second rule has a result only if a time
    /// is evaluated twice.
    ///
    /// - Parameter hasOpenRanges: Whether ranges leave out their start, as they do since Prometheus 3.
    func yaml(version: Int, hasOpenRanges: Bool) -> String {
        let rules =
            [
                "{record: \(name)_version, expr: vector(\(version))}",
                "{record: \(name)_twice, expr: timestamp(\(name)_alerts) == time()}",
            ] + versions[version] + [
                #"{record: \#(name)_series, expr: 'count({__name__=~"\#(name)_r.+"}) or vector(0)'}"#,
                #"{record: \#(name)_alerts, expr: 'count({alertname=~"\#(name)_a.+"}) or vector(0)'}"#,
            ]
        return
            "{name: \(name), interval: \(Self.step)ms, rules: [\(rules.joined(separator: ", "))]}"
            .replacing("s]", with: hasOpenRanges ? "s1ms]" : "s]")
    }

    private mutating func makeSeries(_ number: Int, _ time: Range<Int64>) -> (Labels, SampleColumns)
    {
        var samples = SampleColumns()
        var (isThere, value) = (false, 0.0)
        for timestamp in stride(from: time.lowerBound, to: time.upperBound, by: Int(Self.step)) {
            if happens(12) {
                isThere.toggle()
                if !isThere, happens(60) {
                    samples.append(timestamp: timestamp, value: StaleMarker.value)
                }
            }
            if happens(25) { value = Double(Int.random(in: 0..<4, using: &random)) }
            if isThere { samples.append(timestamp: timestamp, value: value) }
        }
        return (
            ["__name__": name + "_in", "instance": "\(number)", "job": "\(number % 2)"], samples
        )
    }

    private struct Rule {
        /// Such as `record: a`.
        var head: String
        var expression: String
        var times = ""
        var labels = ""

        var yaml: String { "{\(head), expr: '\(expression)'\(times), labels: {\(labels)}}" }
    }

    private mutating func newRule() -> Rule {
        ruleCount += 1
        guard ruleCount.isMultiple(of: 2) else {
            return Rule(head: "record: \(name)_r\(ruleCount)", expression: expression())
        }
        return Rule(head: "alert: \(name)_a\(ruleCount)", expression: expression(), times: times())
    }

    private mutating func edit(_ rules: inout [Rule]) {
        let index = Int.random(in: rules.indices, using: &random)
        switch Int.random(in: 0..<6, using: &random) {
        case 0: rules[index].expression = expression()
        // Edits only ever set `for` to 0, because since Prometheus 3 a longer `for` makes a firing alert pending again.
        case 1 where !rules[index].times.isEmpty: rules[index].times = times(for: ["0s"])
        case 2:
            ruleCount += 1
            rules[index].labels = "edit: e\(ruleCount)"
        case 3: rules.shuffle(using: &random)
        case 4 where rules.count > 2: rules.remove(at: index)
        default: rules.insert(newRule(), at: index)
        }
    }

    private mutating func times(for choices: [String] = ["0s", "500ms", "1s", "2s"]) -> String {
        ", for: \(pick(choices)), keep_firing_for: \(pick(["0s", "0s", "1s"]))"
    }

    private mutating func expression() -> String {
        let metric = name + pick(["_in", "_in", "_in", "_r1", "_r3"])
        let source = pick([
            metric, metric + #"{job="0"}"#, "max_over_time(\(metric)[1s])",
            "count_over_time(\(metric)[2s])",
            "sum by (job) (\(metric))", "absent(\(metric))", "\(metric) unless \(metric) offset 1s",
            "count(ALERTS{alertname=~\"\(name)_.*\", alertstate=\"firing\"})",
        ])
        return "(\(source))" + pick(["", " > 0", " > 1", " < 2"])
    }

    private mutating func pick(_ texts: [String]) -> String {
        texts[Int.random(in: texts.indices, using: &random)]
    }

    private mutating func happens(_ percent: Int) -> Bool {
        Int.random(in: 0..<100, using: &random) < percent
    }
}
