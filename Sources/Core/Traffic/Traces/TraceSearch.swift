package import JSONCoding
package import MetricsModel
internal import PromQL

/// One trace, with the service that has caused its error or taken most of its time.
package struct TraceSummary: Sendable, JSONConvertible {
    let id: String
    /// The start of the searched service's span, in microseconds since the Unix epoch.
    ///
    /// `duration` is the length of that span in microseconds.
    let start: Double
    let duration: Double
    var cause = ""
    var operation = ""
    /// The fraction of the time that was spent in the service `cause`; nil if the summary is about a failure.
    var share: Double?
    /// Whether `cause` is a called service that has no span of its own in the trace.
    var isUnanswered = false

    package var json: JSON {
        [
            "id": id, "time": JSON(start / 1e6, digits: 13), "seconds": JSON(duration / 1e6),
            "cause": cause, "operation": operation,
            "share": share.map { JSON($0, digits: 3) }, "is_unanswered": isUnanswered,
        ]
    }
}

/// Searches Jaeger for a service's most recent failed traces, or for its slowest traces.
package struct TraceSearch: Sendable {
    private let service: String
    private let range: TimeRange
    private let wantsFailures: Bool

    private static let count = 3
    private static let pageSize = 20
    /// The maximum number of search requests.
    ///
    /// Jaeger cannot sort by duration. The search is therefore repeated, and each request asks for traces that are
    /// slower than the fastest trace kept so far.
    private static let maximumRounds = 5

    package init(of service: String, in range: TimeRange, wantsFailures: Bool) {
        (self.service, self.range, self.wantsFailures) = (service, range, wantsFailures)
    }

    /// Runs the search.
    ///
    /// - Parameter ask: A closure that sends the given query parameters to `/api/traces`, and parses the response with
    ///   ``summaries(in:check:)``.
    /// - Returns: The traces that were found, and whether Jaeger may have slower traces that the search did not reach.
    package func run(
        _ ask: ([(String, String)]) async throws -> [TraceSummary]
    ) async throws -> (traces: [TraceSummary], isPartial: Bool) {
        let common = [
            ("service", service), ("start", "\(range.start)000"), ("end", "\(range.end)000"),
        ]
        guard !wantsFailures else {
            let failed = try await ask(
                common + [("limit", "\(Self.count)"), ("tag", "error:true")]
            )
            return (Array(failed.sorted { $0.start > $1.start }.prefix(Self.count)), false)
        }
        var best: [TraceSummary] = []
        for _ in 0..<Self.maximumRounds {
            let shortest =
                best.last.map { [("minDuration", FloatText.plain($0.duration + 1) + "us")] } ?? []
            let page = try await ask(common + [("limit", "\(Self.pageSize)")] + shortest)
            let new = page.filter { trace in !best.contains { $0.id == trace.id } }
            best = Array((best + new).sorted { $0.duration > $1.duration }.prefix(Self.count))
            if page.count < Self.pageSize { return (best, false) }
        }
        return (best, true)
    }

    package func summaries(in body: [UInt8], check: () throws -> Void) throws -> [TraceSummary] {
        guard let traces = (try? JSONReader.read(body))?["data"] else {
            throw TrafficError(
                "the address in ui.jaegerURLs does not answer as Jaeger's API does; it must end before /search"
            )
        }
        return try traces.elements.compactMap { trace in
            try check()
            return JaegerTrace(trace).summary(for: service, ofFailure: wantsFailures)
        }
    }
}
