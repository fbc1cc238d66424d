import MetricsModel
import PromQL
import TestSupport
import Testing

@testable import Ruling

/// Checks that any template from a tenant is refused, fails or produces text, and always stays within the limits.
@Suite struct TemplateFuzzTests {
    private static let context = {
        let labels: TextMap = [
            "job": "a", "just": "", "caf\u{E9}": "1", "cafe\u{301}": "\u{1F1E9}",
        ]
        var context = TemplateContext(
            labels: labels,
            value: .float(.nan),
            externalLabels: ["cluster": "c"],
            externalURL: "http://engram.example/base",
            time: 1_700_000_000_000
        )
        var histogram = Histogram(schema: 3, count: 3, sum: -.infinity)
        histogram.positive = Histogram.Buckets(indexes: [-8000, 0, 8000], counts: [1, 1e308, 0])
        let values: [(ByteString, [SampleValue])] = [
            ("floats", [.float(1), .float(.infinity), .float(-0.0)]),
            ("histograms", [.histogram(histogram)]), ("none", []),
        ]
        for (query, values) in values {
            let elements = values.map { TemplateContext.Element(labels: labels, value: $0) }
            context.answers[query] = .elements(TemplateContext.Elements(elements))
        }
        return context
    }()

    /// Expands a template twice, and checks the outcome.
    ///
    /// - Returns: Whether it gave a text.
    private static func expand(_ template: Template) -> Bool {
        let outcome = template.expand(context)
        #expect(template.expand(context) == outcome, "\(template.source)")
        switch outcome {
        case .text(let text):
            #expect(text.utf8.count <= TemplateBudget.maximumTextSize, "\(template.source)")
            return true
        case .failed(let message):
            // Truncating a message adds up to 6 bytes: a replacement for a split character, and the ellipsis.
            #expect(message.utf8.count <= Template.maximumMessageSize + 6, "\(template.source)")
        case .needs(let query):
            #expect(context.answers[bytesOf: query] == nil, "\(template.source)")
        }
        return false
    }

    @Test func `a random template gives a text or fails, and the same each time`() throws {
        let settings = FuzzSettings.current(seed: 31)
        var generator = TemplateGenerator(seed: settings.seed)
        let last = LastCase("template")
        var texts = 0
        let total = try settings.run("template", cases: 1500) { _ in
            let text = generator.template()
            last.record(text)
            if Self.expand(try Template(text)) { texts += 1 }
            return true
        }
        #expect(texts > total / 10 && texts < total)
    }

    @Test func `a damaged template is refused, fails or gives a text`() {
        var generator = TemplateGenerator(seed: 32)
        let corpus = (0..<200).map { _ in Array(generator.template().utf8) }
        let (total, accepted) = FuzzRun.run(
            "damaged-template",
            seed: 33,
            cases: 3000,
            corpus: corpus
        ) {
            guard let template = try? Template(String(decoding: $0, as: UTF8.self)) else {
                return false
            }
            _ = Self.expand(template)
            return true
        }
        #expect(accepted > 0 && accepted < total)
    }
}
