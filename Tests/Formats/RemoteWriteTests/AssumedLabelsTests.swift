import MetricsModel
import RemoteWrite
import TestSupport
import Testing

/// Tests the decoder's fast path, which hashes the label bytes of a series without parsing them.
///
/// The decoder assumes that those bytes contain only labels, and `confirmLabels` checks that assumption later.
@Suite struct AssumedLabelsTests {
    private static let time: Int64 = 1_700_000_000_000
    private static let seed = TenantSeed(.anonymous)

    /// The protobuf fields between the `__name__` label of a series and its last sample.
    struct Fields: Sendable, CustomTestStringConvertible {
        let testDescription: String
        let areLabels: Bool
        let write: @Sendable (inout WireWriter) -> Void

        init(
            _ description: String,
            areLabels: Bool = false,
            _ write: @escaping @Sendable (inout WireWriter) -> Void
        ) {
            testDescription = description
            self.areLabels = areLabels
            self.write = write
        }
    }

    @Test(
        arguments: [
            Fields("a label", areLabels: true) { $0.label("pod", "a") },
            Fields("a long label", areLabels: true) {
                $0.label("pod", String(repeating: "a", count: 300))
            },
            Fields("nothing", areLabels: true) { _ in },
            Fields("a sample") { $0.sample(time - 1, 5) },
            Fields("a sample with the value 0, which is left out") { $0.zero(time - 1) },
            Fields("an exemplar") { $0.message(3) { $0.double(2, 1) } },
            Fields("an unknown field") { $0.message(15, [1, 2]) },
        ]
    )
    func `other fields among the labels are found`(fields: Fields) throws {
        var writer = WireWriter()
        for name in ["a", "b"] {
            writer.message(1) { series in
                series.label("__name__", name)
                fields.write(&series)
                series.sample(Self.time, 7)
            }
        }
        var series = try Self.read(writer.bytes, assumesLabels: true)
        let isAssumed = series.hasAssumedLabels
        let isReadAgain = try series.confirmLabels(
            ofRows: Array(series.rows.indices),
            limits: .init()
        )
        #expect((isAssumed && !isReadAgain) == fields.areLabels)
        #expect(Self.content(of: series) == (try Self.content(of: Self.read(writer.bytes))))
    }

    @Test func `random requests are the same, whether their labels are read or not`() throws {
        var random = SeededGenerator(seed: 5)
        for _ in 0..<500 {
            var writer = WireWriter()
            for _ in 0..<Int.random(in: 0...3, using: &random) {
                writer.message(1) { Self.addFields(to: &$0, using: &random) }
            }
            var series = try Self.read(writer.bytes, assumesLabels: true)
            _ = try series.confirmLabels(ofRows: Array(series.rows.indices), limits: .init())
            #expect(Self.content(of: series) == (try Self.content(of: Self.read(writer.bytes))))
        }
    }

    @Test func `labels of a series with the value 0 are not read either`() throws {
        let message = Self.request(count: 3) { _, series in series.zero(Self.time) }
        let series = try Self.read(message, assumesLabels: true)
        let isAssumed = series.hasAssumedLabels
        #expect(isAssumed)
        #expect(Self.content(of: series) == (try Self.content(of: Self.read(message))))
    }

    @Test func `all rows are hashed, also those that are read field by field`() throws {
        let message = Self.request(count: 901) { number, series in
            series.sample(Self.time, 1)
            if number % 300 == 0 { series.sample(Self.time + 1, 2) }
        }
        let found = try Self.read(message, assumesLabels: true).receivedFingerprints
        let labels: [Labels] = (0..<901).map { ["__name__": "metric_\($0)"] }
        #expect(found == labels.map { Fingerprint(seed: Self.seed, labels: $0) })
    }

    @Test(arguments: [(series: 300, samples: 1000), (series: 1000, samples: 300)])
    func `limits hold for series whose labels are not read`(series: Int, samples: Int) throws {
        var limits = WriteRequestLimits()
        (limits.maximumSeries, limits.maximumSamples) = (series, samples)
        func read(_ count: Int) throws -> Int {
            let message = Self.request(count: count) { _, series in series.sample(Self.time, 1) }
            return try Self.read(message, assumesLabels: true, limits: limits).sampleCount
        }
        #expect(try read(300) == 300)
        #expect(throws: WriteRequestError.self) { try read(301) }
    }

    @Test func `damaged requests are the same, whether their labels are read or not`() {
        var random = SeededGenerator(seed: 6)
        let whole = Self.request(count: 3) { number, series in
            if number == 1 { series.zero(Self.time) } else { series.sample(Self.time, 1) }
        }
        for round in 0..<3000 {
            var message = round % 4 == 0 ? Array(whole.prefix(1 + round / 4 % whole.count)) : whole
            message[.random(in: message.indices, using: &random)] = .random(
                in: 0...255,
                using: &random
            )
            func content(assumesLabels: Bool) throws -> [String] {
                var series = try Self.read(message, assumesLabels: assumesLabels)
                _ = try series.confirmLabels(ofRows: Array(series.rows.indices), limits: .init())
                return Self.content(of: series)
            }
            #expect((try? content(assumesLabels: true)) == (try? content(assumesLabels: false)))
        }
    }

    private static func request(count: Int, samples: (Int, inout WireWriter) -> Void) -> [UInt8] {
        var writer = WireWriter()
        for number in 0..<count {
            writer.message(1) { series in
                series.label("__name__", "metric_\(number)")
                samples(number, &series)
            }
        }
        return writer.bytes
    }

    private static func addFields(
        to series: inout WireWriter,
        using random: inout SeededGenerator
    ) {
        for _ in 0..<Int.random(in: 0...5, using: &random) {
            switch Int.random(in: 0...7, using: &random) {
            case 0...2: series.label("n\(UInt8.random(in: 0...9, using: &random))", "value")
            case 3...5: series.sample(time + Int64.random(in: 0...9, using: &random), 3)
            case 6: series.zero(time)
            default: series.message(3) { $0.double(2, 1) }
            }
        }
    }

    private static func read(
        _ message: [UInt8],
        assumesLabels: Bool = false,
        limits: WriteRequestLimits = WriteRequestLimits()
    ) throws -> DecodedSeries {
        var limits = limits
        limits.lookupSeed = assumesLabels ? seed : nil
        var series = DecodedSeries()
        try SnappyBlock.compress(message).withUnsafeBytes {
            try RemoteWriteReader(.one).read($0, limits: limits, into: &series)
        }
        return series
    }

    /// Returns the number of exemplars, and the key and the float samples of each row, as lines of text.
    private static func content(of series: borrowing DecodedSeries) -> [String] {
        var lines = ["\(series.exemplarCount) exemplars"]
        for row in series.rows.indices {
            let samples = series.sampleRange(ofRow: row)
                .map { "\(series.timestamps[$0])=\(series.values[$0])" }
            lines.append("\(series.withKey(ofRow: row) { Array($0) }) \(samples)")
        }
        return lines
    }
}
