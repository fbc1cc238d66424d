package import MetricsModel
package import RemoteWrite

/// A request body that consists of JSON lines, in the format that ``JSONLineParser`` describes.
package struct JSONLinesFormat: WriteFormat {
    private let extraLabels: Labels

    /// - Parameter extraLabels: Added to each series; they replace labels of the same names.
    package init(extraLabels: Labels) { self.extraLabels = extraLabels }

    package func read(
        _ message: UnsafeRawBufferPointer,
        limits: WriteRequestLimits,
        into series: inout DecodedSeries
    ) throws(WriteRequestError) {
        try TextBody.withText(of: message) { text throws(WriteRequestError) in
            try read(lines: text, limits: limits, into: &series)
        }
    }

    private func read(
        lines text: TextBytes,
        limits: WriteRequestLimits,
        into series: inout DecodedSeries
    ) throws(WriteRequestError) {
        // The parser returns the floats of a line in pieces, but this function reads only the first piece. That is
        // enough: a full piece already exceeds `maximumSamples` by one, so a line that has a second piece is refused
        // anyway.
        var parser = JSONLineParser(
            maximumLabels: limits.maximumLabels,
            pieceSize: limits.maximumSamples + 1,
            maximumOthersSize: limits.maximumHistogramSize
        )
        var (cursor, number) = (TextCursor(text), 0)
        let extra = extraLabels.pairs
        while !cursor.isAtEnd {
            let line = TextBytes(rebasing: text[cursor.position..<cursor.lineEnd])
            cursor.position += line.count + 1
            number += 1
            let content: JSONLineParser.Line
            do throws(LineFault) {
                content = try parser.read(line)
            } catch {
                series.refuse(samples: 1, because: error.message(line: number, in: line))
                continue
            }
            switch content {
            case .nothing: break
            case .metadata(let entry): series.append(entry, limits: limits)
            case .series:
                var labels = LabelsBuilder(Labels(unchecked: Array(parser.key)))
                for (name, value) in extra { labels.set(name, value) }
                try series.append(labels.build(), parser.samples, limits: limits)
                for exemplar in parser.exemplars { series.append(exemplar, limits: limits) }
            }
        }
    }
}
