internal import JSONCoding
package import MetricsModel
internal import PromQL
internal import RemoteWrite

/// Single requests for samples, exemplars and metadata.
extension ReadServer {
    /// The maximum size in bytes of a non-streamed remote read response, both before and after decompression.
    ///
    /// Such a response is held in memory as a whole.
    private static let maximumAnswerSize = 256 << 20

    /// Reads the samples of a selection without retrying, and passes each series to `take` once it is complete.
    ///
    /// - Throws: ``ReadFailure``, possibly after some series were passed to `take`, or the error of `take`.
    func samples(
        of selection: Selection,
        _ take: (Labels, SampleColumns) throws -> Void
    ) async throws {
        // On servers other than Engram, require a metric name, because some reject a selector whose matchers all match
        // the empty value. No data is missed, because those servers have no series without a name.
        let matchers = isEngram ? selection.matchers : selection.namedMatchers
        let reply = try await send(
            isEngram ? "read?start_timestamps=1" : "read",
            body: ReadRequest.compressed(matchers, in: selection.range, accepting: forms)
        )
        var series = SeriesAssembly(range: selection.range)
        do {
            if reply.isStream {
                var frames = ReadFrames()
                while let part = try await reply.part() {
                    frames.append(part)
                    while let frame = try frames.next() {
                        try RemoteReadMessages.read(frame: frame) { try series.add($0, $1, take) }
                    }
                }
                try frames.finish()
            } else {
                let body = try await reply.body(limit: Self.maximumAnswerSize)
                try RemoteReadMessages.read(samples: body, limit: Self.maximumAnswerSize) {
                    try series.add($0, take)
                }
            }
        } catch let error as ReadAnswerError {
            throw ReadFailure(error)
        }
        try series.finish(take)
    }

    /// The metadata of all metrics; servers other than Engram return only their current metadata.
    ///
    /// - Throws: ``ReadFailure``.
    package func metadata(in range: TimeRange) async throws -> [MetricMetadata] {
        let metrics = try await json("metadata", Self.parameters(range))["data"]?.members ?? []
        return metrics.flatMap { metric in
            metric.value.elements.map { entry in
                MetricMetadata(
                    name: metric.name,
                    kind: MetricMetadata.Kind.allCases.first { $0.name == entry["type"]?.string }
                        ?? .unknown,
                    help: entry["help"]?.string ?? "",
                    unit: entry["unit"]?.string ?? ""
                )
            }
        }
    }

    /// Returns the exemplars of a selection, keyed by series labels including external labels, as in remote read.
    func exemplars(of selection: Selection) async throws -> [Labels: [Exemplar]] {
        let answer = try await json(
            "query_exemplars",
            [("query", selection.namedMatchers.selectorText)] + Self.parameters(selection.range)
        )
        var found: [Labels: [Exemplar]] = [:]
        for series in answer["data"]?.elements ?? [] {
            let own = series["seriesLabels"]?.labels ?? .empty
            let labels =
                externalLabels.isEmpty
                ? own : Labels(externalLabels.pairs.map { ($0, $1) } + own.pairs.map { ($0, $1) })
            for exemplar in series["exemplars"]?.elements ?? [] {
                guard let value = exemplar["value"]?.string.flatMap({ Double($0) }),
                    let seconds = exemplar["timestamp"]?.number,
                    let time = Int64(exactly: (seconds * 1000).rounded())
                else { throw ReadFailure(.final, "an exemplar of \(own) is not valid") }
                guard selection.range.contains(time) else { continue }
                found[labels, default: []].append(
                    Exemplar(
                        labels: exemplar["labels"]?.labels ?? .empty,
                        timestamp: time,
                        value: value
                    )
                )
            }
        }
        return found.mapValues { $0.sorted() }
    }
}
