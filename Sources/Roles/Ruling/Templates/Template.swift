public import MetricsModel
public import PromQL

/// The text of a label or an annotation, with the actions that fill it in.
///
/// A template is a pure function: it does not run queries, but asks for their results.
public struct Template: Sendable {
    /// The result of an expansion.
    public enum Outcome: Sendable, Equatable {
        case text(String)
        case failed(String)
        /// The template has to be expanded again, with the answer to this query.
        case needs(query: String)
    }

    /// The maximum number of bytes of a message; it may quote any text of the template.
    static let maximumMessageSize = 1024

    public let source: String
    let nodes: [TemplateNode]
    /// The parts that `define` has named.
    let named: [ByteString: [TemplateNode]]

    public init(_ text: String) throws(TemplateError) {
        var parser = TemplateParser(text)
        source = text
        nodes = try parser.parse()
        named = parser.named
    }

    public func expand(_ context: TemplateContext) -> Outcome {
        do {
            return try expand(context, within: TemplateBudget())
        } catch {
            return .failed("\(error)")
        }
    }

    /// - Throws: What the check of the budget throws.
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
public struct TemplateContext: Sendable {
    /// An answer to a query of a template.
    public enum Answer: Sendable {
        case elements(Elements)
        case failed(String)
    }

    /// The result of a query, which all expansions share.
    public struct Elements: Sendable {
        let all: [Element]
        /// As ``TemplateValue/size``.
        let size: Int

        public init(_ elements: [Element]) {
            all = elements
            size = elements.reduce(2) { $0 + TemplateValue.sample($1).size }
        }
    }

    public struct Element: Sendable {
        public var labels: TextMap
        public var value: SampleValue

        public init(labels: TextMap, value: SampleValue) {
            self.labels = labels
            self.value = value
        }
    }

    /// The labels of the sample, with its metric name.
    public var labels: TextMap
    public var value: SampleValue
    public var externalLabels: TextMap
    public var externalURL: String
    /// The evaluation time in milliseconds since the Unix epoch.
    public var time: Int64
    /// The answers so far, by query.
    public var answers: [ByteString: Answer] = [:]

    public init(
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
