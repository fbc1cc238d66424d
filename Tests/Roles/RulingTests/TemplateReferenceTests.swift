import MetricsModel
import PromQL
import QueryScripts
import Ruling
import Testing

/// Compares templates with the texts that Prometheus makes of them.
@Suite(.enabled(if: References.exist, "\(References.comment)")) struct TemplateReferenceTests {
    private struct Case: Decodable {
        struct Query: Decodable {
            struct Element: Decodable {
                var labels: [String: String]
                var value: String
            }

            var result: [Element]?
            var error: String?
        }

        var id: String
        var template: String
        var labels: [String: String]?
        var value: String?
        var externalLabels: [String: String]?
        var externalUrl: String?
        var time: String?
        var queries: [String: Query]?
        var output: String?
        var phase: String?
        var error: String?
    }

    @Test func `templates give the texts and errors of Prometheus`() throws {
        let cases = try References.cases("templates.jsonl", Case.self)
        #expect(cases.count > 500)
        for one in cases {
            let outcome = try outcome(of: one)
            if let output = one.output {
                #expect(outcome == "text: \(output)", "\(one.id): \(one.template)")
            } else {
                let phase = try #require(one.phase)
                #expect(outcome.hasPrefix(phase), "\(one.id): \(one.template) gives \(outcome)")
                if let reason = reason(in: try #require(one.error)) {
                    #expect(outcome.hasSuffix(reason), "\(one.id): \(one.template)")
                }
            }
        }
    }

    /// Returns the text after the last "error calling ", which is the part that Engram's messages contain too.
    private func reason(in error: String) -> String? {
        guard let call = error.ranges(of: "error calling ").last else { return nil }
        return String(error[call.upperBound...])
    }

    private func outcome(of one: Case) throws -> String {
        let template: Template
        do {
            template = try Template(one.template)
        } catch {
            return "load: \(error)"
        }
        let seconds = try #require(Double(one.time ?? "1700000000.123"))
        var context = TemplateContext(
            labels: texts(one.labels ?? [:]),
            value: try value(one.value ?? "0"),
            externalLabels: texts(one.externalLabels ?? ["cluster": "c1", "region": "eu"]),
            externalURL: one.externalUrl ?? "http://prom.example:9090/base",
            time: Int64((seconds * 1000).rounded())
        )
        while true {
            switch template.expand(context) {
            case .text(let text): return "text: \(text)"
            case .failed(let reason): return "run: \(reason)"
            case .needs(let query):
                let known = try #require(one.queries?[query], "\(one.id): \(query)")
                context.answers[bytesOf: query] = try answer(known)
            }
        }
    }

    private func answer(_ query: Case.Query) throws -> TemplateContext.Answer {
        if let error = query.error { return .failed(error) }
        let elements = try (query.result ?? []).map {
            TemplateContext.Element(labels: texts($0.labels), value: try value($0.value))
        }
        return .elements(TemplateContext.Elements(elements))
    }

    private func texts(_ texts: [String: String]) -> TextMap { TextMap(texts.map { ($0, $1) }) }

    private func value(_ text: String) throws -> SampleValue {
        let points = text.replacing("+Inf", with: "Inf")
        let samples = try SeriesNotation.series("x", points, from: 0, step: 1).samples
        if let histogram = samples.histograms.values.first { return .histogram(histogram) }
        return .float(try #require(samples.values.first, "\(text)"))
    }
}
