package import MetricsModel
package import PromQL

/// Says which events an objective counts, and which of them are bad.
package struct Indicator: Sendable {
    indirect enum Source: Sendable {
        case workload(WorkloadIndicator)
        case counters(CounterIndicator)
        case queries(QueryIndicator)
    }

    let source: Source
    /// The recording of the events.
    ///
    /// Its ID depends only on what is counted, so the recording stays in use when other parts of the objective are
    /// edited.
    package let recording: Recording
    /// The size in bytes of the names, selectors or queries that define the indicator.
    private let textSize: Int

    /// The placeholder that queries use for the duration of a range selector.
    package static let window = "{{.window}}"
    /// How far back a new indicator is recorded, in milliseconds; older events are counted from the raw series.
    static let reach = 400 * Slots.day
    /// The maximum size of a selector or query in bytes.
    ///
    /// It limits the cost of checking a query, because the checks may format the operands at every nesting level.
    private static let maximumQuerySize = 16 << 10
    /// The maximum size in bytes of the compiled regular expressions of a query; a literal of ``maximumQuerySize`` fits.
    ///
    /// Rewriting a query compiles its regular expressions again for each copy of an operand.
    private static let maximumProgramSize = 512 << 10
    private static let metric = Recording.prefix + "events"

    private init(
        _ source: Source,
        identity: [String],
        sources: [[LabelMatcher]],
        lookback: Int64 = 0
    ) {
        let bytes = Array(identity.map { Array($0.utf8) }.joined(separator: [0xFF]))
        let hash = bytes.withUnsafeBytes { Fingerprint(seed: TenantSeed(.anonymous), key: $0) }
        (self.source, textSize) = (source, bytes.count)
        let id = String(hash.low, radix: 16)
        recording = Recording(
            id: id,
            metric: Self.metric,
            sources: sources,
            reach: Self.reach,
            lookback: lookback
        ) {
            try await Self.count(source, id: id, in: $0, from: $1, usesMeshRecordings: false)
        }
    }

    /// Counts the requests to or from a workload; failed requests are bad.
    ///
    /// - Parameter latency: If given, requests that take longer than this many seconds are bad instead.
    package init(workload party: Party, isCaller: Bool, kind: MetricKind, latency: Double?) throws {
        let workload = WorkloadIndicator(
            party: party,
            isCaller: isCaller,
            kind: kind,
            latency: latency
        )
        let identity = [
            kind.id, party.cluster, party.namespace, party.name, latency.map(FloatText.api) ?? "",
        ]
        self.init(
            .workload(workload),
            identity: identity + (isCaller ? ["caller"] : []),
            sources: try workload.sources()
        )
    }

    /// Counts the observations of a classic or native histogram; those above `bound` are bad.
    package init(histogram text: String, atMost bound: Double, by grouping: [String]) throws {
        guard case .vectorSelector(let selector) = try Self.parse(text, features: .standard),
            selector.isPlain,
            !selector.matchers.contains(where: { $0.name == "le" }),
            TrafficMetric(selector.matchers) == nil
        else {
            throw TrafficError(
                "it must be the selector of a stored histogram, without the label le"
            )
        }
        let (total, good) = (
            try CounterSelector(selector.matchers, bound: .infinity),
            try CounterSelector(selector.matchers, bound: bound)
        )
        self.init(
            CounterIndicator(total: total, part: good, partKind: .good, grouping: grouping.sorted())
        )
    }

    /// Creates an indicator from one query for all events and one for the good or bad events.
    ///
    /// Both queries are results of ``query(_:by:over:features:)``.
    ///
    /// - Parameter total: The query for all events; nil if `part` gives the share of bad events.
    package init(total: Expression?, part: Expression, isGood: Bool) throws {
        var (total, part) = (total, total == nil ? try part.asErrorRatio() : part)
        // Remove the guards against a division by zero, such as `or vector(1)`. Keep them if the query for bad events
        // has a nonzero default value too: the two defaults then mean that times without samples count as bad.
        if total?.calls(QueryIndicator.counterFunctions) == true, isGood || !part.hasNonzeroDefault
        {
            (total, part) = (total?.withoutDivisionGuard, isGood ? part.withoutDivisionGuard : part)
        }
        if let total, let counters = try CounterIndicator(total: total, part: part, isGood: isGood)
        {
            self.init(counters)
        } else {
            var isGood = isGood
            if let all = total {
                // For `total - good`, count `good` itself, because scrape timing can make the difference negative.
                if case .binary(let difference) = part.bare, difference.operation == .subtract,
                    let matching = difference.matching, !matching.isOn, matching.labels.isEmpty,
                    difference.left.bare.description.hasSameBytes(as: all.bare.description)
                {
                    (part, isGood) = (difference.right, !isGood)
                }
                total = try DefaultLabelling.apply(to: all).withZeroTerms
                part = try DefaultLabelling.apply(to: part).withZeroTerms
            }
            let queries = try QueryIndicator(
                total: total,
                part: part,
                partKind: isGood ? .good : .bad
            )
            self.init(
                .queries(queries),
                identity: [total?.description ?? "", part.description, "\(isGood)"],
                sources: queries.sources,
                lookback: queries.lookback
            )
        }
    }

    private init(_ counters: CounterIndicator) {
        self.init(
            .counters(counters),
            identity: [counters.total.text, counters.part.text, counters.partKind.rawValue]
                + counters.grouping,
            sources: [counters.total.exactMatchers, counters.part.exactMatchers]
        )
    }

    /// Parses a selector of counters, or a query that contains the placeholder ``window``, into a query over five
    /// minutes.
    ///
    /// - Parameter length: The duration in milliseconds that replaces ``window``, if it is not five minutes.
    package static func query(
        _ text: String,
        by grouping: [String],
        over length: Int64? = nil,
        features: LanguageFeatures
    ) throws -> Expression {
        let range = DurationText.text(milliseconds: length ?? Recording.interval)
        let filled = text.replacing(/\{\{-? *\.window *-?\}\}/, with: range)
        let expression = try parse(filled, features: features)
        guard filled.utf8.count == text.utf8.count else {
            guard grouping.isEmpty else {
                throw TrafficError("by is for selectors; a query groups its own result")
            }
            guard expression.valueType == .vector else {
                throw TrafficError("the result must be an instant vector")
            }
            try TrafficMetric.checkUses(in: expression)
            return expression
        }
        guard case .vectorSelector(let selector) = expression, selector.isPlain else {
            throw TrafficError("it must be a selector of counters, or a query with \(window)")
        }
        let names = grouping.map { QuotedText.literal($0) }.joined(separator: ", ")
        return try Parser.parse(
            "sum by (\(names)) (increase(\(expression)[5m]))",
            features: features
        )
    }

    /// Parses a selector or a query that a user has written, and checks its size.
    private static func parse(_ text: String, features: LanguageFeatures) throws -> Expression {
        guard text.utf8.count <= maximumQuerySize else {
            throw TrafficError("a selector or query may have \(maximumQuerySize >> 10) KiB at most")
        }
        let expression = try Parser.parse(text, features: features)
        guard programSize(of: expression.selectors) <= maximumProgramSize else {
            throw TrafficError(
                "the regular expressions may take \(maximumProgramSize >> 10) KiB at most when compiled"
            )
        }
        return expression
    }

    private static func programSize(of selectors: [[LabelMatcher]]) -> Int {
        selectors.joined().reduce(0) { $0 + $1.programSize }
    }

    /// The approximate memory size in bytes, including the parsed queries and their regular expressions.
    var memorySize: Int { 16 * textSize + Self.programSize(of: selectors) }

    /// The selectors of the stored series from which the indicator counts its events.
    package var selectors: [[LabelMatcher]] { recording.sources }

    /// Whether the good events and the total come from different series, so that the good events can exceed the total.
    var hasSeparateGoodEvents: Bool {
        switch source {
        case .workload: false
        case .counters(let counters):
            counters.partKind == .good && counters.partFilter == nil && counters.total.bound == nil
        case .queries(let queries): queries.partKind == .good
        }
    }

    /// Whether a window of `length` milliseconds is shorter than the intervals in which this indicator counts.
    ///
    /// See ``Objective/shortIndicators``.
    package func isTooCoarse(for length: Int64) -> Bool {
        if case .queries = source { length < Recording.interval } else { false }
    }

    /// Whether `matchers` equal the indicator's counter selector for total events.
    package func isTotal(_ matchers: [LabelMatcher]) -> Bool {
        guard case .counters(let counters) = source, counters.total.bound == nil else {
            return false
        }
        return (try? CounterSelector(matchers))?.text.hasSameBytes(as: counters.total.text) == true
    }

    /// Counts from the recording where it exists, and otherwise from the raw series.
    func count(in slots: Slots, from storage: any TrafficStorage) async throws -> EventCounts {
        try TrafficCounter.check(slots.range)
        let reader = RecordingReader(recording: recording, storage: storage)
        let counts = try await reader.count(try await reader.times(within: slots.range), of: slots)
        {
            try await Self.count(
                source,
                id: recording.id,
                in: $0,
                from: storage,
                usesMeshRecordings: true
            )
        }
        return try EventCounts(counts, in: storage.memory)
    }

    /// Counts the events of a short, recent range from the raw series.
    ///
    /// If raw samples in the range may have been removed, the events are counted from the recording instead.
    ///
    /// - Parameter isSliding: Whether query intervals are aligned to the end of the range instead of the clock.
    func countRecent(
        in slots: Slots,
        isSliding: Bool = false,
        from storage: any TrafficStorage
    ) async throws -> EventCounts {
        let removals = try? await RecordingReader(recording: recording, storage: storage).removals(
            around: slots.range
        )
        guard removals?.concern(slots.range) != true else {
            return try await count(in: slots, from: storage)
        }
        var source = source
        if isSliding, case .queries(var queries) = source {
            queries.origin = slots.range.upperBound
            source = .queries(queries)
        }
        var counts = try await Self.count(
            source,
            id: recording.id,
            in: slots,
            from: storage,
            usesMeshRecordings: false
        )
        if removals == nil { counts.addDoubt(TrafficCounts.unreadPast) }
        return try EventCounts(counts, in: storage.memory)
    }

    /// Counts the last hour in intervals that are aligned to `time`, so that short windows fully reflect the newest
    /// samples.
    ///
    /// - Returns: nil if this count is unnecessary, because the indicator has no queries, or because `time` is already
    ///   the end of a regular interval.
    func countSliding(
        windows: Set<Int64>,
        at time: Int64,
        from storage: any TrafficStorage
    ) async throws -> EventCounts? {
        guard case .queries = source, !time.isMultiple(of: Recording.interval) else { return nil }
        let edges = Set(windows.map { time - min($0, Slots.hour) } + [time - Slots.hour, time])
        return try await countRecent(
            in: Slots(edges: edges.sorted()),
            isSliding: true,
            from: storage
        )
    }

    /// Counts the events of `source` as flows, each labelled with its budget and its ``EventKind``.
    private static func count(
        _ source: Source,
        id: String,
        in slots: Slots,
        from storage: any TrafficStorage,
        usesMeshRecordings: Bool
    ) async throws -> TrafficCounts {
        let counts =
            switch source {
            case .workload(let workload):
                try await workload.count(
                    in: slots,
                    from: storage,
                    usesRecordings: usesMeshRecordings
                )
            case .counters(let counters): try await counters.count(in: slots, from: storage)
            case .queries(let queries):
                try await queries.count(
                    in: slots,
                    from: storage,
                    recordedAs: Recording.selector(metric, id: id)
                )
            }
        try EventCounts.checkSize(of: counts)
        return counts
    }
}

extension VectorSelector {
    /// Whether the selector has neither an `offset` nor an `@` modifier.
    package var isPlain: Bool {
        shift.offset == 0 && shift.offsetExpression == nil && shift.at == nil
    }
}
