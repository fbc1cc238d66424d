package import MetricsModel
package import PromQL

/// The samples that one deletion request has removed.
///
/// A tenant can have any number of processed requests. To bound memory, their selectors are stored as text and compiled
/// one at a time.
package struct DeletedSamples: Sendable {
    let range: TimeRange
    /// The selectors of the request, as text; empty if all series were deleted.
    private let selectors: [String]
    private let memory: MemoryAccount

    static let warning: ByteString =
        "A deletion may have removed samples of this time. Their events count only if they had already been recorded."

    package init(_ selectors: [String], in range: TimeRange, _ memory: MemoryAccount) throws {
        (self.selectors, self.range, self.memory) = (selectors, range, memory.part())
        try self.memory.charge(selectors.reduce(256) { $0 + 32 + $1.utf8.count })
    }

    /// Whether the deletion may have affected series that match any of the `wanted` selectors.
    ///
    /// The test is conservative. It compares each wanted selector with each selector of the deletion, and returns false
    /// only if all pairs conflict. A pair conflicts if the wanted selector requires a label value with `=`, and the
    /// deletion's selector rejects that value.
    package func mayConcern(
        _ wanted: [[LabelMatcher]],
        check: () throws -> Void
    ) throws -> Bool {
        var isPossible = false
        try forEachSelector(check: check) { own in
            for selector in wanted where !isPossible {
                try check()
                isPossible = selector.allSatisfy { fixed in
                    fixed.operation != .equal
                        || own.allSatisfy {
                            !$0.name.hasSameBytes(as: fixed.name) || $0.matches(fixed.value)
                        }
                }
            }
        }
        return isPossible
    }

    fileprivate func forEachSelector(
        check: () throws -> Void,
        _ body: ([LabelMatcher]) throws -> Void
    ) throws {
        if selectors.isEmpty { try body([]) }
        for text in selectors {
            try check()
            let control = EvaluationControl(memory: memory.part(), stopReason: { nil })
            defer { withExtendedLifetime(control) {} }
            try body(try Parser.storedMatchers(text, control: control))
        }
    }
}

extension [DeletedSamples] {
    /// For each group of series, the time spans in which samples of any of its members were deleted.
    func times(
        of groups: [[Labels]],
        _ memory: MemoryAccount,
        check: () throws -> Void
    ) throws -> [Coverage] {
        var times = groups.map { _ in Coverage() }
        for deletion in self where !deletion.range.isEmpty {
            let span = deletion.range.start...deletion.range.end - 1
            try deletion.forEachSelector(check: check) { matchers in
                for (index, series) in groups.enumerated() {
                    try check()
                    guard series.contains(where: matchers.allMatch) else { continue }
                    if !times[index].overlaps(span) { try memory.charge(64) }
                    times[index].add(span)
                }
            }
        }
        return times
    }

    /// For each instrument, the time spans in which samples of any of its series were deleted.
    func times(
        of instruments: [Instrument],
        _ memory: MemoryAccount,
        check: () throws -> Void
    ) throws -> [Coverage] {
        guard !isEmpty else { return instruments.map { _ in Coverage() } }
        let copies = memory.part()
        defer { withExtendedLifetime(copies) {} }
        let groups = try instruments.map { instrument in
            let series = instrument.parts.flatMap(\.replicas)
            try copies.charge(series.count * (instrument.labels.key.count + 192))
            return series.map(instrument.source.labels(at:))
        }
        return try times(of: groups, memory, check: check)
    }
}
