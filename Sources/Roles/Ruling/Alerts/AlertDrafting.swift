internal import ClusterInterface
internal import MetricsModel
internal import PromQL

/// Expands the labels and annotations of a rule for all elements of its result, with limits on the total work and size.
///
/// The expansion pauses whenever a template needs the result of a query.
struct AlertDrafting: Sendable {
    /// The maximum number of steps and bytes of all expansions, as ``TemplateBudget`` counts them.
    static let maximumSteps = 20_000_000
    static let maximumBytes = 512 << 20
    /// The maximum number of different queries that the templates run.
    static let maximumQueryCount = 100
    /// The maximum total size in bytes of the templates' queries and their results.
    static let maximumAnswerSize = 64 << 20

    /// The drafts of the elements that are expanded so far.
    private(set) var drafts: [AlertDraft] = []
    /// The query whose result has to be passed to ``answer(_:)`` before the expansion can continue.
    private(set) var neededQuery: String?

    private let rule: Rule
    private let elements: [SampledSeries]
    private var context: TemplateContext
    private var room: LargeTexts.Room
    private var steps = 0
    private var bytes = 0
    private var answerSize = 0
    private var draftSize = 0

    /// - Parameter context: The template data that all elements share.
    init(
        _ rule: Rule,
        elements: [SampledSeries],
        context: TemplateContext,
        room: LargeTexts.Room
    ) {
        self.rule = rule
        self.elements = elements
        self.context = context
        self.room = room
    }

    var isDone: Bool { drafts.count == elements.count }

    /// Expands templates until all elements are done or a template needs a query result.
    ///
    /// - Parameter check: Called often.
    /// - Throws: ``RuleFault`` at a limit, or what `check` throws.
    mutating func run(check: () throws -> Void) throws {
        try withoutActuallyEscaping(check) { check in
            while !isDone {
                try check()
                guard let draft = try draft(elements[drafts.count], check) else { return }
                try room.take(LargeTexts.excess(draft.labels, draft.annotations))
                draftSize += RuleMemory.size(ofAlert: draft.labels, draft.annotations)
                try room.memory.cover(draftSize + answerSize)
                drafts.append(draft)
            }
        }
    }

    /// Records the result of ``neededQuery``.
    mutating func answer(_ result: Result<[SampledSeries], any Error>) throws(RuleFault) {
        guard let query = neededQuery else { return }
        neededQuery = nil
        switch result {
        case .failure(let error):
            context.answers[bytesOf: query] = .failed(Template.shortened("\(error)"))
            try keep(answerSize: query.utf8.count)
        case .success(let series):
            try keep(answerSize: series.reduce(query.utf8.count) { $0 + Self.size(of: $1) })
            let elements = series.map {
                TemplateContext.Element(labels: TextMap($0.labels), value: $0.value)
            }
            context.answers[bytesOf: query] = .elements(TemplateContext.Elements(elements))
        }
    }

    /// - Returns: nil if a template first needs the result of a query.
    private mutating func draft(
        _ element: SampledSeries,
        _ check: @escaping () throws -> Void
    ) throws -> AlertDraft? {
        context.labels = TextMap(element.labels)
        context.value = element.value
        var size = 0
        guard let own = try expand(rule.labels, &size, check),
            let annotations = try expand(rule.annotations, &size, check)
        else { return nil }
        let labels =
            context.labels.pairs + [(Labels.metricName, "")] + own + [("alertname", rule.name)]
        return AlertDraft(
            labels: TextMap(labels).labels,
            annotations: TextMap(annotations),
            value: element.value.float ?? 0
        )
    }

    /// - Parameter size: The size in bytes of the alert's texts that were expanded so far.
    /// - Returns: nil if a template first needs the result of a query.
    private mutating func expand(
        _ fields: [Rule.Field],
        _ size: inout Int,
        _ check: @escaping () throws -> Void
    ) throws -> [(String, String)]? {
        var pairs: [(String, String)] = []
        for field in fields {
            guard let text = try expand(field, check) else { return nil }
            size += LargeTexts.size(name: field.name, text: text)
            try room.check(LargeTexts.excess(size: size))
            pairs.append((field.name, text))
        }
        return pairs
    }

    private mutating func expand(
        _ field: Rule.Field,
        _ check: @escaping () throws -> Void
    ) throws -> String? {
        guard let template = field.template else { return field.text }
        try check()
        let budget = TemplateBudget(check: check)
        let outcome = try template.expand(context, within: budget)
        try count(budget)
        switch outcome {
        case .text(let text): return text
        case .failed(let reason): return "<error expanding template: \(reason)>"
        case .needs where context.answers.count >= Self.maximumQueryCount:
            return "<error expanding template: more than \(Self.maximumQueryCount) queries>"
        case .needs(let query):
            neededQuery = query
            return nil
        }
    }

    private mutating func count(_ budget: TemplateBudget) throws(RuleFault) {
        // Count one extra step, because even an empty template takes time.
        steps += 1 + budget.steps
        bytes += budget.bytes
        guard steps <= Self.maximumSteps else {
            throw Self.fault("need more than \(Self.maximumSteps) steps")
        }
        guard bytes <= Self.maximumBytes else {
            throw Self.fault("process more than \(Self.maximumBytes) bytes")
        }
    }

    private mutating func keep(answerSize size: Int) throws(RuleFault) {
        answerSize += size
        try room.memory.cover(draftSize + answerSize)
        guard answerSize > Self.maximumAnswerSize else { return }
        throw Self.fault("query more than \(Self.maximumAnswerSize) bytes")
    }

    /// The approximate size in bytes of a series in a query result.
    private static func size(of series: SampledSeries) -> Int {
        series.labels.key.count + LargeTexts.sizeOfEntry * (series.labels.count + 2)
            + TemplateValue(series.value).size
    }

    private static func fault(_ reason: String) -> RuleFault {
        RuleFault(message: "the templates of all alerts of the rule together \(reason)")
    }
}
