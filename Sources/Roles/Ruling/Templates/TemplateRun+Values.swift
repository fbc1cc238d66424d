internal import MetricsModel

/// Pipelines, commands and operands.
extension TemplateRun {
    /// - Parameter binds: Whether to store the result in the variables that the pipeline declares or assigns.
    mutating func evaluate(
        _ pipeline: TemplatePipeline,
        _ dot: TemplateValue,
        binds: Bool = true
    ) throws(TemplateFault) -> TemplateValue {
        try nest()
        defer { nesting -= 1 }
        var value: TemplateValue?
        for command in pipeline.commands { value = try evaluate(command, dot, last: value) }
        let result = value ?? .missing
        if binds {
            for name in pipeline.variables { try set(name, result, assigns: pipeline.assigns) }
        }
        return result
    }

    /// - Parameter assigns: Whether the variable must exist already.
    mutating func set(
        _ name: String,
        _ value: TemplateValue,
        assigns: Bool
    ) throws(TemplateFault) {
        guard assigns else { return variables.append((ByteString(name), value)) }
        let index = try position(ofVariable: name)
        variables[index].value = value
    }

    private func position(ofVariable name: String) throws(TemplateFault) -> Int {
        let wanted = ByteString(name)
        let index = variables.lastIndex { $0.name == wanted }
        try budget.spend(bytes: (variables.count - (index ?? 0)) * name.utf8.count)
        guard let index else { throw .failed("undefined variable: \(name)") }
        return index
    }

    /// - Parameter last: The result of the previous command, which becomes the last argument.
    mutating func evaluate(
        _ command: [TemplateOperand],
        _ dot: TemplateValue,
        last: TemplateValue?
    ) throws(TemplateFault) -> TemplateValue {
        let rest = command.dropFirst()
        switch command[0] {
        case .function(let function):
            if function == .and || function == .or {
                return try firstDeciding(function, rest, dot, last)
            }
            return try call(function, arguments(rest, dot, last))
        case .fields(let base, let names):
            let arguments = try arguments(rest, dot, last)
            return try field(names, of: evaluate(base, dot), arguments)
        case .noValue: throw .failed("nil is not a command")
        default:
            guard rest.isEmpty, last == nil else {
                throw .failed("can't give argument to non-function")
            }
            return try evaluate(command[0], dot)
        }
    }

    mutating func arguments(
        _ operands: ArraySlice<TemplateOperand>,
        _ dot: TemplateValue,
        _ last: TemplateValue?
    ) throws(TemplateFault) -> [TemplateValue] {
        var arguments: [TemplateValue] = []
        for operand in operands { arguments.append(try evaluate(operand, dot)) }
        if let last { arguments.append(last) }
        return arguments
    }

    /// Evaluates `and` or `or`, stopping at the first argument that decides the result.
    mutating func firstDeciding(
        _ function: TemplateFunction,
        _ operands: ArraySlice<TemplateOperand>,
        _ dot: TemplateValue,
        _ last: TemplateValue?
    ) throws(TemplateFault) -> TemplateValue {
        try budget.countStep()
        try function.checkArity(operands.count + (last == nil ? 0 : 1))
        var value = TemplateValue.missing
        for operand in operands {
            value = try evaluate(operand, dot)
            if value.isTrue == (function == .or) { return value }
        }
        return last ?? value
    }

    mutating func evaluate(
        _ operand: TemplateOperand,
        _ dot: TemplateValue
    ) throws(TemplateFault) -> TemplateValue {
        try budget.countStep()
        switch operand {
        case .dot: return dot
        case .noValue: return .null
        case .literal(let literal): return TemplateValue(literal)
        case .variable(let name): return variables[try position(ofVariable: name)].value
        case .function(let function): return try call(function, [])
        case .parentheses(let pipeline): return try evaluate(pipeline, dot)
        case .fields(let base, let names): return try field(names, of: evaluate(base, dot), [])
        }
    }

    func field(
        _ names: [String],
        of value: TemplateValue,
        _ arguments: [TemplateValue]
    ) throws(TemplateFault) -> TemplateValue {
        var value = value
        for (index, name) in names.enumerated() {
            try budget.spend(bytes: TemplateFields.costOfLookup + name.utf8.count)
            let isLast = index == names.count - 1
            value = try TemplateFields.field(
                name,
                of: value,
                isLast ? arguments : [],
                context,
                budget
            )
        }
        return value
    }

    mutating func call(
        _ function: TemplateFunction,
        _ arguments: [TemplateValue]
    ) throws(TemplateFault) -> TemplateValue {
        try function.checkArity(arguments.count)
        try budget.countStep()
        return try TemplateCall(
            function: function,
            arguments: arguments,
            context: context,
            budget: budget
        ).result()
    }
}
