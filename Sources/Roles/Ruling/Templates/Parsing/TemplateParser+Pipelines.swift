internal import PromQL

/// Commands, operands and variables.
extension TemplateParser {
    /// - Parameter context: The kind of action, for messages.
    mutating func parsePipeline(
        _ context: String,
        until end: TemplateToken = .close
    ) throws(TemplateError) -> TemplatePipeline {
        var pipeline = TemplatePipeline()
        try parseVariables(of: &pipeline, context)
        while true {
            skipSpace()
            if take(end) { break }
            pipeline.commands.append(try parseCommand(context, until: end))
        }
        guard !pipeline.commands.isEmpty else { throw fault("missing value for \(context)") }
        for (index, command) in pipeline.commands.enumerated().dropFirst() {
            switch command[0] {
            case .dot, .noValue, .literal:
                throw fault("non executable command in pipeline stage \(index + 1)")
            default: break
            }
        }
        return pipeline
    }

    /// Parses `$x :=`, `$x =` or `$i, $x :=` if it is there.
    mutating func parseVariables(
        of pipeline: inout TemplatePipeline,
        _ context: String
    ) throws(TemplateError) {
        let start = position
        var names: [String] = []
        repeat {
            skipSpace()
            guard case .variable(let name) = peek else { break }
            position += 1
            names.append(name)
            skipSpace()
        } while take(.comma)
        let assigns = peek == .assign
        guard !names.isEmpty, assigns || peek == .declare else {
            position = start
            return
        }
        position += 1
        guard names.count == 1 || (context == "range" && names.count == 2) else {
            throw fault("too many declarations in \(context)")
        }
        pipeline.variables = names
        pipeline.assigns = assigns
        for name in names { variables.declare(name) }
    }

    mutating func parseCommand(
        _ context: String,
        until end: TemplateToken
    ) throws(TemplateError) -> [TemplateOperand] {
        var operands: [TemplateOperand] = []
        while true {
            skipSpace()
            if peek == end { break }
            if take(.pipe) {
                guard !operands.isEmpty else { throw unexpected(.pipe, in: "command") }
                break
            }
            operands.append(try parseOperand(isFirst: operands.isEmpty))
            switch peek {
            case .space, .pipe, end: break
            default: throw unexpected(next(), in: "operand")
            }
        }
        return operands
    }

    mutating func parseOperand(isFirst: Bool) throws(TemplateError) -> TemplateOperand {
        let token = next()
        var operand: TemplateOperand
        switch token {
        case .dot: operand = .dot
        case .string(let text): operand = .literal(.text(text))
        case .character(let code): operand = .literal(.integer(code))
        case .number(let text): operand = .literal(try number(text))
        case .field(let name): operand = .fields(.dot, [name])
        case .variable(let name):
            guard variables.contains(name) else { throw fault("undefined variable \"\(name)\"") }
            operand = .variable(name)
        case .word("true"), .word("false"): operand = .literal(.bool(token == .word("true")))
        case .word("nil"): operand = .noValue
        case .word(let name):
            guard let function = TemplateFunction(rawValue: name) else {
                throw fault("function \"\(name)\" not defined")
            }
            operand = .function(function)
        case .leftParenthesis:
            nesting += 1
            defer { nesting -= 1 }
            guard nesting <= Self.maximumNesting else { throw fault("too many nested parentheses") }
            operand = .parentheses(
                try parsePipeline("parenthesized pipeline", until: .rightParenthesis)
            )
        default: throw unexpected(token, in: isFirst ? "command" : "operand")
        }
        var fields: [String] = []
        while case .field(let name) = peek {
            position += 1
            fields.append(name)
        }
        guard !fields.isEmpty else { return operand }
        switch operand {
        case .literal, .noValue: throw fault("unexpected . after term")
        case .fields(let base, let first): return .fields(base, first + fields)
        default: return .fields(operand, fields)
        }
    }

    func number(_ text: String) throws(TemplateError) -> TemplateLiteral {
        if text.hasSuffix("i"), let value = NumberSyntax.float(text.dropLast()) {
            return .imaginary(value)
        }
        if let value = NumberSyntax.integer(text) { return .integer(value) }
        guard let value = NumberSyntax.float(text), value.isFinite else {
            throw fault("illegal number syntax: \(QuotedText.quote(text))")
        }
        return .float(value)
    }
}
