internal import JSONCoding
internal import MetricsModel
internal import PromQL

/// The series and the time that one request asks for.
struct Selection {
    /// The matchers; an empty list selects all series.
    var matchers: [LabelMatcher]
    var range: TimeRange

    /// The maximum number of matchers in a selection; each call of ``halvesOfSeries(on:)`` adds one matcher.
    private static let maximumMatcherCount = 100
    /// The maximum number of characters of a label value that a split compares.
    ///
    /// The limit is needed because each character adds a nested group to the regular expression.
    private static let maximumPivotLength = 300

    /// The matchers, plus `__name__!=""` if all of them match the empty value.
    ///
    /// Prometheus rejects a selector whose matchers all match the empty value.
    var namedMatchers: [LabelMatcher] {
        guard matchers.allSatisfy(\.matchesEmpty),
            let named = try? LabelMatcher(name: Labels.metricName, operation: .notEqual, value: "")
        else { return matchers }
        return matchers + [named]
    }

    /// Splits the selection into the two halves of its time range; nil if the range is too short to split.
    var halvesOfTime: [Selection]? {
        let length = range.end - range.start
        guard length > ReadPace.minimumLength else { return nil }
        let middle = range.start + length / 2
        return [
            TimeRange(start: range.start, end: middle), TimeRange(start: middle, end: range.end),
        ]
        .map { Selection(matchers: matchers, range: $0) }
    }

    /// Splits the selection in two by the values of a label; nil if no label tells its series apart.
    ///
    /// The halves get opposite matchers, so together they cover all series of the selection. This holds even if the
    /// server returns incomplete lists of label names or values.
    func halvesOfSeries(on server: ReadServer) async throws -> [Selection]? {
        guard matchers.count < Self.maximumMatcherCount else { return nil }
        let parameters = [("match[]", namedMatchers.selectorText)] + ReadServer.parameters(range)
        let names = try await server.json("labels", parameters)["data"]?.strings ?? []
        var undivided: [String] = []
        for name in names.filter({ $0 == Labels.metricName })
            + names.filter({ $0 != Labels.metricName })
        {
            let path = "label/\(ReadServer.escaped(name))/values"
            let values = (try await server.json(path, parameters)["data"]?.strings ?? [])
                .map(ByteString.init(_:)).sorted()
            guard values.count > 1 else {
                undivided.append(name)
                continue
            }
            let middle = values.count / 2
            if let pattern = Self.pattern(
                below: values[middle].string,
                taking: values[middle - 1].string
            ),
                let halves = halves(name, pattern)
            {
                return halves
            }
        }
        // No label could be split by its values, so split by whether a series has the label at all.
        return undivided.lazy.filter { $0 != Labels.metricName }.compactMap { halves($0, "") }.first
    }

    /// - Returns: nil if the selection has already been split by this matcher, or if the pattern is invalid.
    private func halves(_ name: String, _ pattern: String) -> [Selection]? {
        let both = [LabelMatcher.Operation.matches, .notMatches].compactMap {
            try? LabelMatcher(name: name, operation: $0, value: pattern)
        }
        guard both.count == 2, !both.contains(where: matchers.contains) else { return nil }
        return both.map { Selection(matchers: matchers + [$0], range: range) }
    }

    /// Returns a regular expression that separates two label values in sort order.
    ///
    /// The expression matches `lower` and all strings that sort before it. It does not match `value` or any string that
    /// sorts after it. It stays short, however many label values it matches.
    ///
    /// - Parameter lower: The greatest label value that the expression has to match.
    static func pattern(below value: String, taking lower: String) -> String? {
        let common = zip(value.unicodeScalars, lower.unicodeScalars).prefix { $0 == $1 }.count
        guard common < maximumPivotLength else { return nil }
        var pattern = ""
        for scalar in value.unicodeScalars.prefix(common + 1).reversed() {
            let code = "\\x{\(String(scalar.value, radix: 16))}"
            // At this position, a matching text either ends, or has a lower character, or has the same character
            // followed by a remainder that sorts lower.
            pattern = "(?:|[^\(code)-\\x{10ffff}].*\(pattern.isEmpty ? "" : "|" + code + pattern))"
        }
        return "(?s)" + pattern
    }
}
