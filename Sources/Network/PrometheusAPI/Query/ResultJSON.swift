internal import MetricsModel
internal import PromQL

/// Writes the response to a query, straight from the columns of the result.
enum ResultJSON {
    /// - Parameters:
    ///   - limit: The maximum number of series in the response; 0 is no limit.
    ///   - statistics: Which statistics are written.
    ///   - check: Called between series and within long ones; an error that it throws ends the writing.
    static func write(
        _ result: QueryResult,
        limit: Int,
        statistics: StatisticsJSON.Detail,
        check: () throws -> Void = {}
    ) throws -> JSONBuffer {
        var json = JSONBuffer(capacity: capacity(result, limit: limit))
        json.raw("{\"status\":\"success\",\"data\":{\"resultType\":")
        var warnings = result.warnings
        switch result.value {
        case .scalar(let timestamp, let value):
            json.raw("\"scalar\",\"result\":")
            point(timestamp, value, &json)
        case .string(let timestamp, let text):
            json.raw("\"string\",\"result\":[")
            json.timestamp(timestamp)
            json.raw(",")
            json.string(text)
            json.raw("]")
        case .vector(let elements):
            json.raw("\"vector\",\"result\":[")
            try list(elements, limit, &warnings, &json) {
                try check()
                element($0, &$1)
            }
            json.raw("]")
        case .matrix(let series):
            json.raw("\"matrix\",\"result\":[")
            try list(series, limit, &warnings, &json) {
                try check()
                try matrixSeries($0, &$1, check)
            }
            json.raw("]")
        }
        StatisticsJSON.write(result.statistics, statistics, to: &json)
        if let trace = result.trace {
            json.raw(",\"trace\":")
            PlanJSON.write(trace.tree, trace, to: &json)
        }
        json.raw("}")
        notes("warnings", warnings, &json)
        notes("infos", result.infos, &json)
        json.raw("}")
        return json
    }

    private static func element(_ element: QueryResult.VectorElement, _ json: inout JSONBuffer) {
        json.raw("{\"metric\":")
        json.labels(element.labels)
        switch element.value {
        case .float(let value):
            json.raw(",\"value\":")
            point(element.timestamp, value, &json)
        case .histogram(let histogram):
            json.raw(",\"histogram\":")
            point(element.timestamp, histogram, &json)
        }
        json.raw("}")
    }

    /// Writes one series of a matrix; `values` and `histograms` are omitted if they are empty.
    private static func matrixSeries(
        _ series: QueryResult.ResultSeries,
        _ json: inout JSONBuffer,
        _ check: () throws -> Void
    ) throws {
        json.raw("{\"metric\":")
        json.labels(series.labels)
        if !series.timestamps.isEmpty {
            json.raw(",\"values\":")
            try json.points(series.timestamps, series.values, check: check)
        }
        let histograms = series.histograms
        if !histograms.isEmpty {
            json.raw(",\"histograms\":")
            try json.list(histograms.timestamps.indices) {
                try check()
                point(histograms.timestamps[$1], histograms.values[$1], &$0)
            }
        }
        json.raw("}")
    }

    private static func point(_ timestamp: Int64, _ value: Double, _ json: inout JSONBuffer) {
        json.raw("[")
        json.timestamp(timestamp)
        json.raw(",")
        json.value(value)
        json.raw("]")
    }

    private static func point(
        _ timestamp: Int64,
        _ histogram: Histogram,
        _ json: inout JSONBuffer
    ) {
        json.raw("[")
        json.timestamp(timestamp)
        json.raw(",")
        HistogramJSON.write(histogram, to: &json)
        json.raw("]")
    }

    private static func list<Element>(
        _ elements: [Element],
        _ limit: Int,
        _ warnings: inout [String],
        _ json: inout JSONBuffer,
        write: (Element, inout JSONBuffer) throws -> Void
    ) rethrows {
        let isCut = limit > 0 && elements.count > limit
        // Put this warning first, because warnings beyond `maximumNotes` are only counted.
        if isCut { warnings.insert("results truncated due to limit", at: 0) }
        for (index, element) in elements.prefix(isCut ? limit : elements.count).enumerated() {
            if index > 0 { json.raw(",") }
            try write(element, &json)
        }
    }

    /// The maximum number of warnings, and of infos, in a response; further ones are only counted.
    private static let maximumNotes = 10

    /// Appends a JSON member whose value is the list `texts`; writes nothing if the list is empty.
    ///
    /// Texts beyond the first `maximumNotes` are replaced by one text that says how many were omitted.
    static func notes(_ name: StaticString, _ texts: [String], _ json: inout JSONBuffer) {
        guard !texts.isEmpty else { return }
        json.raw(",\"")
        json.raw(name)
        json.raw("\":[")
        for (index, text) in texts.prefix(maximumNotes).enumerated() {
            if index > 0 { json.raw(",") }
            json.string(text)
        }
        if texts.count > maximumNotes {
            let kind = name.description == "warnings" ? "warning" : "info"
            json.raw(",")
            json.string("\(texts.count - maximumNotes) more \(kind) annotations omitted")
        }
        json.raw("]")
    }

    /// Estimates the size of the response: 27 bytes for each float, and 60 bytes for each bucket of a histogram.
    static func capacity(_ result: QueryResult, limit: Int) -> Int {
        func size(of histogram: Histogram) -> Int {
            80 + 60 * (histogram.positive.counts.count + histogram.negative.counts.count)
        }
        let most = limit > 0 ? limit : .max
        switch result.value {
        case .scalar, .string: return 256
        case .vector(let elements):
            return elements.prefix(most).reduce(256) { sum, element in
                let labels = sum + 80 + element.labels.key.count
                guard case .histogram(let histogram) = element.value else { return labels }
                return labels + size(of: histogram)
            }
        case .matrix(let series):
            return series.prefix(most).reduce(256) { sum, series in
                let floats = sum + 80 + series.labels.key.count + 27 * series.timestamps.count
                return series.histograms.values.reduce(floats) { $0 + size(of: $1) }
            }
        }
    }
}
