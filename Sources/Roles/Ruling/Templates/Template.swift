package import MetricsModel
package import PromQL

/// The text of a label or an annotation, with the actions that fill it in.
///
/// A template is a pure function: it does not run queries itself, but asks its caller for their results.
package struct Template: Sendable {
    /// The result of an expansion.
    package enum Outcome: Sendable, Equatable {
        case text(String)
        case failed(String)
        /// The template has to be expanded again, with the answer to this query.
        case needs(query: String)
    }

    /// The maximum number of bytes of an error message, which may quote any text of the template.
    static let maximumMessageSize = 1024

    package let source: String
    let nodes: [TemplateNode]
    /// The named templates from `define` and `block`.
    let named: [ByteString: [TemplateNode]]

    package init(_ text: String) throws(TemplateError) {
        var parser = TemplateParser(text)
        source = text
        nodes = try parser.parse()
        named = parser.named
    }

    package func expand(_ context: TemplateContext) -> Outcome {
        do {
            return try expand(context, within: TemplateBudget())
        } catch {
            return .failed("\(error)")
        }
    }

    /// - Throws: Any error from the budget's `check` closure.
    func expand(_ context: TemplateContext, within budget: TemplateBudget) throws -> Outcome {
        var run = TemplateRun(self, context, budget)
        do throws(TemplateFault) {
            try run.run()
            return .text(run.output)
        } catch {
            switch error {
            case .failed(let message): return .failed(Self.shortened(message))
            case .needs(let query): return .needs(query: query)
            case .stopped(let reason): throw reason
            }
        }
    }

    static func shortened(_ message: String) -> String {
        guard message.utf8.count > maximumMessageSize else { return message }
        return String(decoding: message.utf8.prefix(maximumMessageSize), as: UTF8.self) + "…"
    }
}

/// What a template can refer to.
package struct TemplateContext: Sendable {
    /// An answer to a query of a template.
    package enum Answer: Sendable {
        case elements(Elements)
        case failed(String)
    }

    /// The result of a query, which all expansions share.
    package struct Elements: Sendable {
        let all: [Element]
        /// The approximate size in bytes of the printed result; see ``TemplateValue/size``.
        let size: Int

        package init(_ elements: [Element]) {
            all = elements
            size = elements.reduce(2) { $0 + TemplateValue.sample($1).size }
        }
    }

    package struct Element: Sendable {
        package var labels: TextMap
        package var value: SampleValue

        package init(labels: TextMap, value: SampleValue) {
            self.labels = labels
            self.value = value
        }
    }

    /// The labels of the sample, with its metric name.
    package var labels: TextMap
    package var value: SampleValue
    package var externalLabels: TextMap
    package var externalURL: String
    /// The evaluation time in milliseconds since the Unix epoch.
    package var time: Int64
    /// The answers so far, by query.
    package var answers: [ByteString: Answer] = [:]

    package init(
        labels: TextMap,
        value: SampleValue,
        externalLabels: TextMap = [:],
        externalURL: String = "",
        time: Int64
    ) {
        self.labels = labels
        self.value = value
        self.externalLabels = externalLabels
        self.externalURL = externalURL
        self.time = time
    }
}
