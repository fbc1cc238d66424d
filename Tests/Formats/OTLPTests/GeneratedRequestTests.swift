import MetricsModel
import OTLP
import RemoteWrite
import TestSupport
import Testing

@Suite struct GeneratedRequestTests {
    @Test(arguments: Effort.seeds(0..<60 as Range<UInt64>))
    func `a point gives the same samples alone, among others, and in JSON`(seed: UInt64) throws {
        var generator = OTLPGenerator(seed: seed)
        let options = Self.options(seed: seed)
        let (request, single) = generator.request()
        let whole = try Translated(OTLPField.protobuf(request), options: options)
        let json = try Translated(OTLPField.json(request), .json, options: options)
        #expect(Self.texts(of: json.rows) == Self.texts(of: whole.rows))
        #expect(json.counts == whole.counts && json.metadata == whole.metadata)
        let parts = try single.map { try Translated(OTLPField.protobuf($0), options: options) }
        #expect(whole.counts.dataPoints == single.count)
        #expect(whole.counts.refusedPoints == parts.count { $0.reason != nil })
        // Only `target_info` depends on the times of other points.
        let isOfPoint = { (row: Translated.Row) in row.labels.value(of: "__name__") != "target_info"
        }
        #expect(
            Self.texts(of: whole.rows.filter(isOfPoint))
                == Self.texts(of: parts.flatMap(\.rows).filter(isOfPoint))
        )
        for part in parts { #expect(part.rows.contains(where: isOfPoint) == (part.reason == nil)) }
    }

    @Test(arguments: OTLPEncoding.allCases)
    func `a request that is cut anywhere is refused`(encoding: OTLPEncoding) throws {
        var generator = OTLPGenerator(seed: 1)
        for request in generator.request().single.prefix(3) {
            let bytes = encoding == .json ? OTLPField.json(request) : OTLPField.protobuf(request)
            for size in 1..<bytes.count {
                #expect(throws: WriteRequestError.self) {
                    try Translated(Array(bytes[..<size]), encoding)
                }
            }
        }
    }

    private static func options(seed: UInt64) -> OTLPOptions {
        var random = SeededGenerator(seed: seed)
        var options = OTLPOptions()
        options.translationStrategy = TranslationStrategy.allCases[Int(seed % 4)]
        let switches: [WritableKeyPath<OTLPOptions, Bool>] = [
            \.promotesAllResourceAttributes, \.keepsIdentifyingResourceAttributes,
            \.convertsHistogramsToNHCB,
            \.promotesScopeMetadata, \.sanitizesLeadingUnderscores, \.preservesMultipleUnderscores,
            \.addsTypeAndUnitLabels, \.marksDeltas, \.addsZeroAtStart,
        ]
        for path in switches { options[keyPath: path] = .random(using: &random) }
        return options
    }

    private static func texts(of rows: [Translated.Row]) -> [String] {
        rows.map { row in
            let histogram = row.histogram.map {
                "\($0.count) \($0.sum) \($0.positive) \($0.negative) \($0.customBounds)"
            }
            let exemplars = row.exemplars.map { "\($0.labels) \($0.timestamp) \($0.value)" }
            return
                "\(row.labels) \(row.start) \(row.time) \(histogram ?? Translated.text(row.value)) \(exemplars)"
        }.sorted()
    }
}
