internal import MetricsModel
internal import PromQL

/// Runs a parsed template once.
struct TemplateRun {
    /// How execution continues after a node.
    private enum Flow {
        case next
        case leaveLoop
        case nextElement
    }

    /// The maximum nesting depth of calls to named templates.
    static let maximumDepth = 50
    /// The maximum nesting depth of actions and parentheses, across all calls.
    ///
    /// Each level uses stack space.
    static let maximumNesting = 300

    let template: Template
    let context: TemplateContext
    let budget: TemplateBudget
    private(set) var output = ""
    var variables: [(name: ByteString, value: TemplateValue)]
    private var depth = 0
    var nesting = 0

    init(_ template: Template, _ context: TemplateContext, _ budget: TemplateBudget) {
        self.template = template
        self.context = context
        self.budget = budget
        variables = [
            ("$", .data), ("$labels", .labels(context.labels)),
            ("$externalLabels", .labels(context.externalLabels)),
            ("$externalURL", .text(context.externalURL)), ("$value", TemplateValue(context.value)),
        ]
    }

    mutating func run() throws(TemplateFault) {
        _ = try run(template.nodes, dot: .data)
    }

    // MARK: Nodes

    private mutating func run(
        _ nodes: [TemplateNode],
        dot: TemplateValue
    ) throws(TemplateFault) -> Flow {
        try nest()
        defer { nesting -= 1 }
        for node in nodes {
            try budget.countStep()
            switch node {
            case .text(let text): try print(.text(text))
            case .output(let pipeline):
                let value = try evaluate(pipeline, dot)
                if pipeline.variables.isEmpty { try print(value) }
            case .condition(let branch):
                let flow = try scoped { (run: inout TemplateRun) throws(TemplateFault) -> Flow in
                    let value = try run.evaluate(branch.pipeline, dot)
                    return try run.run(value.isTrue ? branch.body : branch.alternative, dot: dot)
                }
                guard flow == .next else { return flow }
            case .with(let branch):
                let flow = try scoped { (run: inout TemplateRun) throws(TemplateFault) -> Flow in
                    let value = try run.evaluate(branch.pipeline, dot)
                    return value.isTrue
                        ? try run.run(branch.body, dot: value)
                        : try run.run(branch.alternative, dot: dot)
                }
                guard flow == .next else { return flow }
            case .range(let branch):
                let flow = try scoped { (run: inout TemplateRun) throws(TemplateFault) -> Flow in
                    try run.loop(branch, dot)
                }
                guard flow == .next else { return flow }
            case .template(let name, let pipeline): try call(name, pipeline, dot)
            case .leaveLoop: return .leaveLoop
            case .nextElement: return .nextElement
            }
        }
        return .next
    }

    /// Runs a block, whose variables go out of scope at its end.
    private mutating func scoped(
        _ body: (inout TemplateRun) throws(TemplateFault) -> Flow
    ) throws(TemplateFault) -> Flow {
        let outer = variables.count
        let flow = try body(&self)
        variables.removeLast(variables.count - outer)
        return flow
    }

    /// - Returns: How execution continues after the loop.
    private mutating func loop(
        _ branch: TemplateBranch,
        _ dot: TemplateValue
    ) throws(TemplateFault) -> Flow {
        let outer = variables.count
        let (count, element) = try elements(of: evaluate(branch.pipeline, dot, binds: false))
        if count <= 0 { return try run(branch.alternative, dot: dot) }
        let names = branch.pipeline.variables
        for index in 0..<count {
            try budget.countStep()
            let (key, value) = element(index)
            if let last = names.last { try set(last, value, assigns: branch.pipeline.assigns) }
            if names.count == 2 { try set(names[0], key, assigns: branch.pipeline.assigns) }
            let flow = try run(branch.body, dot: value)
            variables.removeLast(variables.count - outer)
            if flow == .leaveLoop { break }
        }
        return .next
    }

    /// The number of elements that `range` visits, and the key and the value of each.
    ///
    /// Elements are created on demand, because a loop may end at its first element. Labels and arguments are the
    /// exception: their pairs are built in advance, and that work is charged to the budget.
    private func elements(
        of value: TemplateValue
    ) throws(TemplateFault) -> (count: Int, element: (Int) -> (TemplateValue, TemplateValue)) {
        switch value {
        case .samples(let list):
            let elements = list.elements
            return (elements.count, { (.integer($0), .sample(elements[$0])) })
        case .labels(let labels):
            try budget.spend(bytes: labels.count)
            let pairs = labels.pairs
            return (pairs.count, { (.text(pairs[$0].0), .text(pairs[$0].1)) })
        case .arguments(let arguments):
            try budget.spend(bytes: TemplateCall.costOfSorting * arguments.count)
            let pairs = arguments.pairs
            return (pairs.count, { (.text(pairs[$0].name), pairs[$0].value) })
        case .integer(let count): return (count, { (.integer($0), .integer($0)) })
        case .missing: return (0, { _ in (.missing, .missing) })
        default: throw .failed("range can't iterate over \(try shown(value))")
        }
    }

    private mutating func call(
        _ name: String,
        _ pipeline: TemplatePipeline?,
        _ dot: TemplateValue
    ) throws(TemplateFault) {
        try budget.spend(bytes: name.utf8.count)
        guard let nodes = template.named[bytesOf: name] else {
            throw .failed("template \(QuotedText.quote(name)) not defined")
        }
        var argument = TemplateValue.missing
        if let pipeline { argument = try evaluate(pipeline, dot) }
        guard depth < Self.maximumDepth else {
            throw .failed("exceeded maximum template depth (\(Self.maximumDepth))")
        }
        depth += 1
        let outer = variables
        variables = [("$", argument)]
        _ = try run(nodes, dot: argument)
        variables = outer
        depth -= 1
    }

    // MARK: Output and limits

    private func shown(_ value: TemplateValue) throws(TemplateFault) -> String {
        guard case .data = value else {
            try budget.spend(onTextOf: value.size)
            return value.shown
        }
        let labels = try shown(.labels(context.labels))
        let externalLabels = try shown(.labels(context.externalLabels))
        let url = try shown(.text(context.externalURL))
        return "{\(labels) \(externalLabels) \(url) \(try shown(TemplateValue(context.value)))}"
    }

    private mutating func print(_ value: TemplateValue) throws(TemplateFault) {
        let text = try shown(value)
        try TemplateBudget.checkText(size: output.utf8.count + text.utf8.count)
        output += text
    }

    /// Enters a level of recursion; the caller must decrement `nesting` when it leaves that level.
    mutating func nest() throws(TemplateFault) {
        guard nesting < Self.maximumNesting else {
            throw .failed("more than \(Self.maximumNesting) nested actions and parentheses")
        }
        nesting += 1
    }
}
