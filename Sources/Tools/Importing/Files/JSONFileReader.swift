internal import MetricsModel
internal import TextFormats

/// Reads a file of JSON lines.
enum JSONFileReader {
    static func read(_ lines: FileLines, into spill: SampleSpill, for context: ImportContext) throws
    {
        var parser = JSONLineParser(maximumLabels: FileSource.maximumLabels)
        var broken = BrokenLines(context)
        try lines.read(for: context) { line, releaseMemory in
            let content: JSONLineParser.Line
            do throws(LineFault) {
                content = try parser.read(line.bytes, didAdvance: releaseMemory)
            } catch {
                return broken.add(error.message(line: line.number, in: line.bytes))
            }
            switch content {
            case .nothing: break
            case .metadata(let entry): context.add(entry)
            case .series:
                let labels = Labels(unchecked: Array(parser.key))
                try spill.add(
                    SourceSeries(
                        labels: labels,
                        samples: parser.samples,
                        exemplars: parser.exemplars
                    )
                )
                while try parser.readNextPiece(of: line.bytes) {
                    try Task.checkCancellation()
                    try spill.add(SourceSeries(labels: labels, samples: parser.samples))
                    releaseMemory()
                }
            }
        }
        broken.finish()
    }
}
