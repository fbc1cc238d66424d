package import MetricsModel
package import RemoteWrite

/// A body in Prometheus' text format or in OpenMetrics.
///
/// The series are those that Prometheus 3 stores when it scrapes the text: `_created` is a series like any other.
package struct MetricsTextFormat: WriteFormat {
    private let dialect: MetricsDialect?
    private let now: Int64
    private let extraLabels: Labels

    /// - Parameters:
    ///   - dialect: The dialect; if nil, a body that ends in `# EOF` is OpenMetrics.
    ///   - now: The time of samples that have none, in milliseconds since the Unix epoch.
    ///   - extraLabels: Added to each series; they replace labels of the same names.
    package init(dialect: MetricsDialect?, now: Int64, extraLabels: Labels = .empty) {
        self.dialect = dialect
        self.now = now
        self.extraLabels = extraLabels
    }

    package func read(
        _ message: UnsafeRawBufferPointer,
        limits: WriteRequestLimits,
        into series: inout DecodedSeries
    ) throws(WriteRequestError) {
        try TextBody.withText(of: message) { text throws(WriteRequestError) in
            try read(lines: text, limits: limits, into: &series)
            TextBody.refuseLoneComment(text, in: &series)
        }
    }

    private func read(
        lines text: TextBytes,
        limits: WriteRequestLimits,
        into series: inout DecodedSeries
    ) throws(WriteRequestError) {
        var parser = MetricsLineParser(
            dialect: dialect ?? MetricsDialect(of: text),
            normalisesBounds: true,
            extraLabels: extraLabels,
            maximumLabels: limits.maximumLabels
        )
        var (cursor, number) = (TextCursor(text), 0)
        while !cursor.isAtEnd {
            let line = TextBytes(rebasing: text[cursor.position..<cursor.lineEnd])
            cursor.position += line.count + 1
            number += 1
            let content: MetricsLineParser.Line
            do throws(LineFault) {
                content = try parser.read(line)
            } catch {
                series.refuse(
                    samples: 1,
                    because: error.message(line: number, in: line) + TextBody.advice(for: text)
                )
                continue
            }
            switch content {
            case .sample(let sample):
                let timestamp = sample.timestamp ?? now
                try series.append(
                    key: UnsafeRawBufferPointer(sample.key),
                    timestamp: timestamp,
                    value: sample.value,
                    start: sample.start,
                    limits: limits
                )
                if sample.hasExemplar {
                    series.append(parser.exemplar(at: timestamp), limits: limits)
                }
            case .description:
                if let entry = parser.takeMetadata() { series.append(entry, limits: limits) }
            case .nothing, .end: break
            }
        }
        if let entry = parser.lastMetadata { series.append(entry, limits: limits) }
    }
}
