import MetricsModel
import RemoteWrite
import TestSupport

/// One tenant's data and queries, which are valid but extreme in one dimension, with the counts to expect.
///
/// All series are named `m`. They have samples in two blocks of the day before yesterday, and one sample at ``now``.
package struct ExtremeShape {
    package enum Dimension: String, CaseIterable, Sendable {
        case labelNames, valueLength, buckets, bucketIndexes, samples, shuffledSamples, exemplars
        case metadata, steps, matchers, alerts, histogramSeries, sharedValues, escapes, gaps

        /// A size far above real use that the default limits allow.
        package var largeSize: Int {
            switch self {
            case .labelNames, .alerts: 20_000
            case .valueLength, .histogramSeries: 2000
            case .buckets: 16_000
            case .bucketIndexes, .metadata, .matchers, .sharedValues, .escapes: 5000
            case .samples, .steps, .gaps: 1_000_000
            case .shuffledSamples: 500_000
            case .exemplars: 50_000
            }
        }
    }

    package let dimension: Dimension
    package var tenant: String { dimension.rawValue }
    /// The bodies of remote writes.
    private(set) var writes: [[UInt8]] = []
    private(set) var seriesCount = 0
    private(set) var sampleCount = 0
    private(set) var exemplarCount = 0
    private(set) var metadataCount = 0
    /// Selects all series.
    private(set) var selector = "m"
    /// The range of a subquery, in seconds.
    private(set) var subqueryRange = 60
    /// The number of steps of the subquery; ``subqueryRange`` is a multiple of it.
    private(set) var stepCount = 60
    /// The time of the newest samples, in milliseconds.
    let now = Moment.now

    private let size: Int
    private var random: SeededGenerator
    private var request = MessageWriter()

    private static let (day, window): (Int64, Int64) = (86_400_000, 7_200_000)
    private static let requestSize = 1 << 20

    package init(_ dimension: Dimension, size: Int, seed: UInt64) {
        self.dimension = dimension
        self.size = size
        random = SeededGenerator(seed: seed)
        switch dimension {
        case .labelNames:
            for number in 0..<size { addFloats((0..<10).map { ("l\(number)_\($0)", "x") }) }
        case .valueLength:
            for _ in 0..<200 { addFloats((0..<20).map { ("l\($0)", text(size) + text(8)) }) }
        case .buckets: addHistograms { _ in [(0, size)] }
        case .histogramSeries:
            for number in 0..<size {
                addHistograms([("n", "\(number)")], count: 2) { _ in [(0, 500)] }
            }
        case .escapes:
            for number in 0..<size {
                addFloats([("l1", String(repeating: "<", count: 2000) + "\(number)")])
            }
        case .sharedValues:
            let shared = (0..<8).map { ("l\($0)", text(2000)) }
            for number in 0..<size { addFloats(shared + [("n", "\(number)")]) }
        case .bucketIndexes: addHistograms(spans: Self.scatteredSpans(size))
        case .samples: addFloats([], at: times(size))
        case .shuffledSamples: addFloats([], at: times(size).shuffled(using: &random))
        case .gaps:
            // A random half of the samples arrives in order. The rest arrives afterwards, shuffled, and fills the gaps.
            let all = times(size).shuffled(using: &random)
            addFloats([], at: all[..<(size / 2)].sorted() + all[(size / 2)...])
        case .exemplars: addExemplars()
        case .metadata: addMetadata()
        case .alerts: for number in 0..<size { addFloats([("n", "\(number)")]) }
        case .steps:
            // Only the number of steps depends on `size`. A short range would reach no sample, and the query would then
            // take a shortcut.
            (subqueryRange, stepCount) = (dimension.largeSize, size)
        case .matchers:
            let matchers = (0..<size).map { "\($0 % 2 == 0 ? "n" : "l\($0)")!~\"\(text(6)).+\"" }
            selector = "m{\(matchers.joined(separator: ","))}"
        }
        if seriesCount == 0 { for number in 0..<10 { addFloats([("n", "\(number)")]) } }
        finishRequest()
    }

    /// The first time of any sample, in milliseconds.
    var start: Int64 { (now / Self.day - 2) * Self.day }

    /// Ascending times in two windows.
    private func times(_ count: Int) -> [Int64] {
        (0..<Int64(count)).map { start + $0 * (2 * Self.window / Int64(count)) }
    }

    private mutating func text(_ length: Int) -> String {
        String(decoding: random.bytes(count: length).map { 97 + $0 % 26 }, as: UTF8.self)
    }

    /// Returns a generator of `count` spans of one bucket each, scattered over the range of 32-bit bucket indexes.
    private static func scatteredSpans(
        _ count: Int
    ) -> (inout SeededGenerator) -> [(offset: Int, length: Int)] {
        { random in
            let widest = min(Int(Int32.max), Int(UInt32.max) / count - 1)
            return [(Int(Int32.min), 1)]
                + (1..<count).map { _ in (Int.random(in: widest / 2...widest, using: &random), 1) }
        }
    }

    private mutating func addFloats(_ labels: [(String, String)], at times: [Int64]? = nil) {
        let times = (times ?? self.times(2)) + [now]
        seriesCount += 1
        sampleCount += times.count
        for first in stride(from: 0, to: times.count, by: 50_000) {
            add(labels) { series, random in
                for time in times[first...].prefix(50_000) {
                    series.message(2) {
                        $0.double(1, Double.random(in: 1..<2, using: &random))
                        $0.varint(2, UInt64(time))
                    }
                }
            }
        }
    }

    private mutating func addHistograms(
        _ labels: [(String, String)] = [],
        count: Int = 100,
        spans: (inout SeededGenerator) -> [(offset: Int, length: Int)]
    ) {
        seriesCount += 1
        let schema = Int64.random(in: -4...8, using: &random)
        for time in times(count) + [now] {
            sampleCount += 1
            add(labels) { series, random in
                let spans = spans(&random)
                let counts = (0..<spans.reduce(0) { $0 + $1.length }).map { _ in
                    Double(Int.random(in: 1..<100, using: &random))
                }
                series.message(4) { histogram in
                    histogram.double(2, counts.reduce(0, +))
                    histogram.signedVarint(4, schema)
                    for span in spans {
                        histogram.message(11) {
                            $0.signedVarint(1, Int64(span.offset))
                            $0.varint(2, UInt64(span.length))
                        }
                    }
                    histogram.doubles(13, counts)
                    histogram.varint(15, UInt64(time))
                }
            }
        }
    }

    private mutating func addExemplars() {
        addFloats([])
        exemplarCount = size
        for time in times(size) {
            let id = text(100)
            add([]) { series, _ in
                series.message(3) { exemplar in
                    exemplar.label(1, "trace_id", id)
                    exemplar.double(2, 1)
                    exemplar.varint(3, UInt64(time))
                }
            }
        }
    }

    private mutating func addMetadata() {
        metadataCount = size
        for number in 0..<size {
            let help = text(1000)
            request.message(3) {
                $0.varint(1, 2)
                $0.bytes(2, "metric_\(number)".utf8)
                $0.bytes(4, help.utf8)
            }
            if request.bytes.count > Self.requestSize { finishRequest() }
        }
    }

    private mutating func add(
        _ labels: [(String, String)],
        _ content: (inout MessageWriter, inout SeededGenerator) -> Void
    ) {
        var series = MessageWriter()
        for (name, value) in [("__name__", "m")] + labels.sorted(by: <) {
            series.label(1, name, value)
        }
        content(&series, &random)
        request.bytes(1, series.bytes)
        if request.bytes.count > Self.requestSize { finishRequest() }
    }

    private mutating func finishRequest() {
        if !request.bytes.isEmpty { writes.append(SnappyBlock.compress(request.bytes)) }
        request.removeAll()
    }
}

extension MessageWriter {
    fileprivate mutating func label(_ field: UInt64, _ name: String, _ value: String) {
        message(field) {
            $0.bytes(1, name.utf8)
            $0.bytes(2, value.utf8)
        }
    }
}
