import MetricsModel
import OTLP
import RemoteWrite
import TestSupport
import Testing

/// Damages requests of OTLP.
@Suite struct OTLPFuzzTests {
    @Test(arguments: OTLPEncoding.allCases)
    func `damaged requests give canonical series within their limits, or are refused`(
        encoding: OTLPEncoding
    ) {
        var generator = OTLPGenerator(seed: 7)
        let requests = (0..<4).map { _ in generator.request() }
        let corpus = (requests.map(\.whole) + requests.flatMap(\.single)).map(
            encoding == .json ? OTLPField.json : OTLPField.protobuf
        )
        var limits = WriteRequestLimits()
        limits.maximumSeries = 200
        limits.maximumLabels = 20
        limits.maximumKeyBytes = 1 << 16
        limits.maximumExemplars = 20
        var series = DecodedSeries()
        let (total, accepted) = FuzzRun.run(
            "otlp-\(encoding)",
            seed: 40,
            cases: 4000,
            corpus: corpus
        ) { bytes in
            let format = OTLPFormat(encoding: encoding, options: Self.options(bits: bytes.count))
            let isRead = bytes.withUnsafeBytes {
                (try? BodyReader(format, .unnamed).read($0, limits: limits, into: &series)) != nil
            }
            guard isRead else { return false }
            #expect(
                series.rows.count <= limits.maximumSeries
                    && series.sideSize <= limits.maximumKeyBytes
            )
            #expect(
                format.counts.rejectedPoints(refusedSamples: limits.maximumSamples)
                    == format.counts.dataPoints
            )
            for row in series.rows.indices {
                #expect(throws: Never.self) {
                    try Labels(validating: series.withKey(ofRow: row) { Array($0) })
                }
            }
            for histogram in series.histograms {
                #expect(throws: Never.self) { try histogram.content.get() }
            }
            return true
        }
        #expect(accepted > 0 && accepted < total)
        #expect(series.capacity < 1 << 20)
    }

    /// Options that follow from the input, so that a failure can be repeated.
    private static func options(bits: Int) -> OTLPOptions {
        var options = OTLPOptions()
        options.translationStrategy = TranslationStrategy.allCases[bits & 3]
        options.promotesAllResourceAttributes = bits & 4 != 0
        options.convertsHistogramsToNHCB = bits & 8 != 0
        options.promotesScopeMetadata = bits & 16 != 0
        options.preservesMultipleUnderscores = bits & 32 != 0
        options.addsZeroAtStart = bits & 64 != 0
        return options
    }
}
