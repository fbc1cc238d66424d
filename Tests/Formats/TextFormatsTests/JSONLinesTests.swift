import MetricsModel
import TestSupport
import Testing

@testable import TextFormats

@Suite struct JSONLinesTests {
    /// All lines of a text together.
    private struct Content {
        var labels: [Labels] = []
        var samples = SampleColumns()
        var exemplars: [Exemplar] = []
        var metadata: [MetricMetadata] = []
        var faults: [String] = []

        init(_ text: some Sequence<UInt8>, pieceSize: Int = 3) {
            var parser = JSONLineParser(maximumLabels: 100, pieceSize: pieceSize)
            for line in text.split(separator: 0x0a) {
                line.withUnsafeBufferPointer { line in
                    do throws(LineFault) {
                        try read(line, with: &parser)
                    } catch {
                        faults.append(error.message(line: 1, in: line))
                    }
                }
            }
        }

        private mutating func read(
            _ line: TextBytes,
            with parser: inout JSONLineParser
        ) throws(LineFault) {
            switch try parser.read(line) {
            case .nothing: break
            case .metadata(let entry): metadata.append(entry)
            case .series:
                labels.append(Labels(unchecked: Array(parser.key)))
                exemplars += parser.exemplars
                repeat {
                    samples.timestamps += parser.samples.timestamps
                    samples.values += parser.samples.values
                    samples.startTimestamps += parser.samples.startTimestamps
                    let histograms = parser.samples.histograms
                    samples.histograms.timestamps += histograms.timestamps
                    samples.histograms.values += histograms.values
                    samples.histograms.startTimestamps += histograms.startTimestamps
                } while try parser.readNextPiece(of: line)
            }
        }
    }

    @Test func `all forms of VictoriaMetrics are read`() {
        let line = #"""
             { "timestamps" : [1, 2,3 ,4,5,6,7], "more":[{"a":[true,null]},"]"], "metric":{"x":"\u003c\ud83d\ude00\/","e":"","__name__":"a"},"values":[1.5,null,NaN,+Inf,"-Infinity","NaN",\#(FloatText.plain(1e300))] }\#r
            """#
        let content = Content(line.utf8)
        let expected = [
            1.5, StaleMarker.value, StaleMarker.value, .infinity, -.infinity,
            TextCursor.ordinaryNaN, 1e300,
        ]
        #expect(content.faults == [] && content.labels == [["__name__": "a", "x": "<😀/"]])
        #expect(content.samples.values.map(\.bitPattern) == expected.map(\.bitPattern))
        #expect(content.samples.timestamps == Array(1...7))
    }

    @Test(arguments: [
        (#""values":[1,2,3,4,5],"timestamps":[1,2,3,4]}"#, "differ in number"),
        (#""values":[1],"timestamps":[1],"starts":[1,2]}"#, "differ in number"),
        (#""values":[1,2,3,4,x]}"#, "the value is not a number"),
        (#""values":[1,2"#, "ends in the middle"),
        (#""values":[1],"timestamps":[1.5]}"#, "a whole number"),
        (#""value":[1,"2"]}"#, #""values" is missing"#),
        (#""values":[1],"timestamps":[1700000000]}"#, "not in milliseconds"),
        (#""values":[],"values":[]}"#, "twice"), (#""values":[]}{"#, "expected the end"),
        (#""metadata":{"help":"\ud800"}}"#, "invalid escape"),
        (#""metadata":{"help":"\q"}}"#, "invalid escape"),
        (#""histograms":[{}]}"#, "no timestamp"), (#""exemplars":[{"value":1}]}"#, "no timestamp"),
        (#""histograms":[{"timestamp":1,"positiveCounts":[1]}]}"#, "not one count"),
        (#""histograms":[{"timestamp":1,"schema":300}]}"#, "out of range"),
        (#""x":"# + String(repeating: "[", count: 100), "nested too deeply"),
    ])
    func `a broken line gives nothing but its reason`(rest: String, reason: String) {
        let content = Content((#"{"metric":{"__name__":"a"},"# + rest).utf8)
        #expect(
            content.labels == [] && content.faults.first?.contains(reason) == true,
            "\(content.faults)"
        )
    }

    @Test func `a series of floats has only the members of VictoriaMetrics`() {
        var writer = JSONLinesWriter()
        let samples = SampleColumns(
            timestamps: [1, 2, 3],
            values: [0.5, StaleMarker.value, .infinity]
        )
        writer.add(["__name__": "a"], samples, exemplars: [])
        #expect(
            String(decoding: writer.bytes, as: UTF8.self)
                == #"{"metric":{"__name__":"a"},"values":[0.5,null,"Infinity"],"timestamps":[1,2,3]}\#n"#
        )
    }

    @Test func `random series are read back bit for bit`() {
        var random = SeededGenerator(seed: 4)
        func value() -> Double {
            [StaleMarker.value, TextCursor.ordinaryNaN, .random(using: &random)][
                min(2, Int(random.next() % 10))
            ]
        }
        func times(_ count: Int) -> [Int64] { (0..<count).map { 1_700_000_000_000 + Int64($0) } }
        for round in 0..<100 {
            // The series of the first round has so many samples that it is written as several lines.
            let counts =
                round == 0 ? [10_001, 250, 101] : (0..<3).map { _ in Int(random.next() % 8) }
            let labels = Labels.random(named: "a", using: &random)
            var samples = SampleColumns(
                timestamps: times(counts[0]),
                values: (0..<counts[0]).map { _ in value() }
            )
            samples.histograms.timestamps = times(counts[1])
            samples.histograms.values = (0..<counts[1]).map { index in
                Histogram(
                    schema: [-4, 8, Histogram.customSchema][index % 3],
                    resetHint: Histogram.ResetHint.allCases[index % 4],
                    zeroThreshold: value(),
                    zeroCount: value(),
                    count: value(),
                    sum: value(),
                    positive: .init(indexes: [.min, .max], counts: [value(), value()]),
                    negative: index % 2 == 0 ? .none : .init(indexes: [3], counts: [value()]),
                    customBounds: index % 3 == 2 ? [value()] : []
                )
            }
            if round.isMultiple(of: 2) {
                samples.startTimestamps = samples.timestamps.map { $0 % 2 * ($0 - 5) }
                samples.histograms.startTimestamps = samples.histograms.timestamps.map { $0 - 7 }
            }
            let exemplars = times(counts[2]).map {
                Exemplar(labels: .random(named: "", using: &random), timestamp: $0, value: value())
            }
            let metadata = MetricMetadata(
                name: .random(using: &random),
                kind: MetricMetadata.Kind.allCases[round % 8],
                help: .random(using: &random),
                unit: .random(using: &random)
            )
            var writer = JSONLinesWriter()
            writer.add(metadata)
            writer.add(labels, samples, exemplars: exemplars)
            let content = Content(writer.bytes)
            let (read, written) = (content.samples.histograms, samples.histograms)
            #expect(content.faults == [] && content.labels.allSatisfy { $0 == labels })
            #expect(content.metadata == [metadata] && content.exemplars == exemplars)
            #expect(content.samples.timestamps == samples.timestamps)
            #expect(content.samples.values.map(\.bitPattern) == samples.values.map(\.bitPattern))
            #expect(content.samples.startTimestamps == samples.startTimestamps)
            #expect(
                read.timestamps == written.timestamps
                    && read.startTimestamps == written.startTimestamps
            )
            #expect(
                read.values.elementsEqual(written.values) {
                    $0.isIdentical(to: $1) && $0.resetHint == $1.resetHint
                }
            )
        }
    }
}
