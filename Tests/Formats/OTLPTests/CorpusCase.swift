import Foundation
import MetricsModel
import OTLP
import TestSupport
import Testing

/// A request and the result that Prometheus produces for it, read from `../shared/otlp`.
struct CorpusCase: Decodable, Sendable, CustomTestStringConvertible {
    struct Expected: Decodable {
        let series: [Series]
        let metadata: [[String: String]]
        let errors: [String]?
    }

    struct Series: Decodable {
        let labels: [String: String]
        let samples: [Sample]?
        let histograms: [NativeHistogram]?
        let exemplars: [KnownExemplar]?
    }

    struct Sample: Decodable {
        let time: Int64
        let start: Int64
        let value: String

        init(from decoder: any Decoder) throws {
            var items = try decoder.unkeyedContainer()
            (time, start, value) = try (
                items.decode(Int64.self), items.decode(Int64.self), items.decode(String.self)
            )
        }
    }

    struct NativeHistogram: Decodable {
        let t: Int64
        let st: Int64?
        let hint: String
        let schema: Int8
        let count: String
        let sum: String
        let zeroThreshold: String?
        let zeroCount: String?
        let customValues: [String]?
        let positive: [Bucket]?
        let negative: [Bucket]?
        let invalid: String?
    }

    struct Bucket: Decodable {
        let index: Int32
        let count: String

        init(from decoder: any Decoder) throws {
            var items = try decoder.unkeyedContainer()
            (index, count) = try (items.decode(Int32.self), items.decode(String.self))
        }
    }

    struct KnownExemplar: Decodable {
        let labels: [String: String]
        let v: String
        let t: Int64
    }

    struct KnownFault: Decodable {
        let positive: [Bucket]?
    }

    struct Configuration: Decodable {
        let translationStrategy: String?
        let promoteResourceAttributes: [String]?
        let promoteAllResourceAttributes: Bool?
        let ignoreResourceAttributes: [String]?
        let keepIdentifyingResourceAttributes: Bool?
        let convertHistogramsToNhcb: Bool?
        let promoteScopeMetadata: Bool?
        let labelNameUnderscoreSanitization: Bool?
        let labelNamePreserveMultipleUnderscores: Bool?
    }

    static let file = Checkout.file("../shared/otlp/cases.jsonl")

    let id: String
    let config: Configuration
    let features: [String]
    let lookbackDelta: String?
    let previous: [Data]?
    let request: Data
    let expected: Expected
    let knownFault: KnownFault?
    /// The same request in JSON, if the case has it.
    var json: Data?

    var testDescription: String { id }

    static func all() throws -> [CorpusCase] {
        guard FileManager.default.fileExists(atPath: file.path) else { return [] }
        let decoder = JSONDecoder()
        decoder.keyDecodingStrategy = .convertFromSnakeCase
        return try Data(contentsOf: file).split(separator: UInt8(ascii: "\n")).map { line in
            var item = try decoder.decode(CorpusCase.self, from: line)
            let members = try JSONSerialization.jsonObject(with: line) as? [String: Any]
            item.json = try members?["request_json"].map {
                try JSONSerialization.data(withJSONObject: $0)
            }
            return item
        }
    }

    func options() throws -> OTLPOptions {
        var options = OTLPOptions()
        if let name = config.translationStrategy {
            options.translationStrategy = try #require(TranslationStrategy(rawValue: name))
        }
        options.promotedResourceAttributes = config.promoteResourceAttributes ?? []
        options.promotesAllResourceAttributes = config.promoteAllResourceAttributes ?? false
        options.ignoredResourceAttributes = config.ignoreResourceAttributes ?? []
        options.keepsIdentifyingResourceAttributes =
            config.keepIdentifyingResourceAttributes ?? false
        options.convertsHistogramsToNHCB = config.convertHistogramsToNhcb ?? false
        options.promotesScopeMetadata = config.promoteScopeMetadata ?? false
        options.sanitizesLeadingUnderscores = config.labelNameUnderscoreSanitization ?? true
        options.preservesMultipleUnderscores = config.labelNamePreserveMultipleUnderscores ?? true
        options.addsTypeAndUnitLabels = features.contains("type-and-unit-labels")
        options.marksDeltas = !features.contains("otlp-native-delta-ingestion")
        if let text = lookbackDelta {
            options.lookbackMilliseconds =
                try #require(Int64(text.dropLast())) * (text.hasSuffix("m") ? 60_000 : 1000)
        }
        return options
    }
}
