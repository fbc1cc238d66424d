internal import HTTPTypes
internal import Hummingbird
internal import MetricsModel
internal import Querying
internal import Synchronization
internal import TextFormats

extension QueryAPI {
    var exportRoute: Route {
        Route(
            [.get, .post],
            Self.paths("export"),
            for: .tenants,
            showsOnlyVisible: true,
            "Returns all samples of the matching series in the JSON lines format of VictoriaMetrics.",
            parameters: [
                .init("match[]", "a selector; repeat it for several", example: "up"),
                .init(
                    "start",
                    "the start of the time range; by default the time of the oldest sample"
                ),
                .init("end", "the end of the time range; by default the time of the newest sample"),
            ],
            answers: [200: "one or more lines for each series"],
            handler: export
        )
    }

    @Sendable private func export(
        _ request: Request,
        _ context: APIContext
    ) async throws -> Response {
        let parameters = try await QueryParameterReader(request, context, now: now())
        let (tenants, selectors, range) = (
            try context.tenants, try parameters.selectors(), try parameters.range()
        )
        guard (1...Self.maximumExportSelectors).contains(selectors.count) else {
            throw APIError.badParameter(
                "match[]",
                "expected 1 to \(Self.maximumExportSelectors) selectors"
            )
        }
        // Refuse unknown parameters. VictoriaMetrics supports more parameters than this route, and silently ignoring
        // one would mislead the client.
        if let name = parameters.undeclared.first?.name {
            throw APIError(
                .badData,
                "\"\(name.prefix(100))\" is not a parameter; parameters are match[], start and end"
            )
        }
        for (name, time) in [("start", range.start), ("end", range.end)]
        where Self.timesInMilliseconds ~= time {
            throw APIError.badParameter(name, "expected seconds, not milliseconds")
        }
        try checkLength(range.start, range.end &- 1, tenants)
        return try await whilePresent(request, context) {
            let answer = ExportAnswer(AnswerSpool(in: spoolDirectories, context.memory))
            var warnings: [String] = []
            for (index, matchers) in selectors.enumerated() {
                let found = try await querier.seriesReader.readSeries(
                    of: tenants,
                    matching: matchers,
                    in: range,
                    newFile: { try ReadSpool(in: spoolDirectories, context.memory) },
                    { labels, samples, check in
                        let isRepeated = selectors[..<index].contains { earlier in
                            earlier.allSatisfy { $0.matches(labels.value(of: $0.name) ?? "") }
                        }
                        guard !isRepeated else { return }
                        try checkSize(try answer.add(labels, samples, check), tenants)
                    }
                )
                warnings += found.filter { !warnings.contains($0) }
            }
            var response = Response(status: .ok, headers: [.contentType: "application/stream+json"])
            response.body = answer.spool.withLock { $0.body(to: context.connection) }
            response.addHeaders(forWarnings: warnings)
            return response
        }
    }

    /// The parsed times that result if a client sends a present-day timestamp in milliseconds instead of seconds.
    ///
    /// The parser expects seconds and multiplies the value by 1000, so these times are 1000 times too large.
    private static let timesInMilliseconds: Range<Int64> =
        100_000_000_000_000..<10_000_000_000_000_000
    /// The maximum number of selectors; each selector is a read with its own time limit.
    private static let maximumExportSelectors = 32
}

/// Writes the JSON lines of an export, and limits the samples per line so that each line takes little memory.
final class ExportAnswer: Sendable {
    private static let floatsInLine = 10_000
    private static let histogramsPerCheck = 1024

    let spool: Mutex<AnswerSpool>

    init(_ spool: AnswerSpool) { self.spool = Mutex(spool) }

    /// Adds the lines of a series, and calls `check` regularly if the series is long.
    ///
    /// - Returns: The total size in bytes of all lines so far.
    func add(_ labels: Labels, _ samples: SampleColumns, _ check: () throws -> Void) throws -> Int {
        var (writer, line) = (JSONLinesWriter(), SampleColumns())
        func endLine() throws {
            writer.add(labels, line, exemplars: [])
            try spool.withLock { [bytes = writer.bytes] in try $0.append(bytes) }
            writer.bytes.removeAll(keepingCapacity: true)
            line.removeAll()
        }
        for (index, time) in samples.timestamps.enumerated() {
            let start = samples.startTimestamps.isEmpty ? 0 : samples.startTimestamps[index]
            line.append(timestamp: time, value: samples.values[index], start: start)
            if line.count == Self.floatsInLine || index == samples.timestamps.count - 1 {
                try endLine()
                if index < samples.timestamps.count - 1 { try check() }
            }
        }
        let histograms = samples.histograms
        for (index, time) in histograms.timestamps.enumerated() {
            if index > 0, index.isMultiple(of: Self.histogramsPerCheck) { try check() }
            let start = histograms.startTimestamps.isEmpty ? 0 : histograms.startTimestamps[index]
            line.histograms.append(timestamp: time, value: histograms.values[index], start: start)
            try endLine()
        }
        return spool.withLock { $0.count }
    }
}
