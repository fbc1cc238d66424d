internal import MetricsModel

extension Evaluation {
    /// `label_replace(v, destination, replacement, source, expression)`.
    func labelReplace(_ call: Call, _ grid: StepGrid) throws(EvaluationError) -> [SeriesColumn] {
        let destination = try labelName(call.arguments[1], "destination", call)
        let source = string(call.arguments[3])
        let pattern = string(call.arguments[4])
        if let error = encodingError(call.arguments[4], "regular expression", call) { throw error }
        guard let expression = try control.compiling(pattern, { try? RegularExpression(pattern) })
        else {
            throw .execution(
                message: "invalid regular expression in label_replace(): \(pattern)"
            )
        }
        try charge(expression.memorySize)
        defer { control.memory.release(expression.memorySize) }
        let replacement = string(call.arguments[2])
        let template = ReplacementTemplate(replacement, for: expression)
        let references = replacement.utf8.count { $0 == UInt8(ascii: "$") }
        return try relabeled(
            try vector(call.arguments[0], grid),
            destination,
            from: (text: replacement.utf8.count, labels: references),
            matching: expression.instructionCount,
            refusal: encodingError(call.arguments[2], "replacement", call)
        ) { labels in
            expression.captures(in: labels.value(of: source) ?? "").map(template.expand)
        }
    }

    /// `label_join(v, destination, separator, source…)`.
    func labelJoin(_ call: Call, _ grid: StepGrid) throws(EvaluationError) -> [SeriesColumn] {
        var sources: [String] = []
        for argument in call.arguments.dropFirst(3) {
            sources.append(try labelName(argument, "source", call))
        }
        let destination = try labelName(call.arguments[1], "destination", call)
        let separator = string(call.arguments[2])
        return try relabeled(
            try vector(call.arguments[0], grid),
            destination,
            from: (text: separator.utf8.count * sources.count, labels: sources.count),
            refusal: sources.count > 1 ? encodingError(call.arguments[2], "separator", call) : nil
        ) { labels in
            sources.map { labels.value(of: $0) ?? "" }.joined(separator: separator)
        }
    }

    /// Sets the label `destination` of each element.
    ///
    /// If `value` returns nil, the element is unchanged. Nested calls can multiply the size of the labels, so the new
    /// labels are charged to the query's memory. They stay charged until the query ends.
    ///
    /// - Parameters:
    ///   - parts: An upper bound for the size of a new label value. The value consists of at most `text` bytes of fixed
    ///     text, and at most `labels` copies of label values of the element.
    ///   - instructionCount: The number of instructions of the regular expression that is run on a label value.
    ///   - refusal: The error to throw if any element gets a new value; nil if the new values are valid.
    private func relabeled(
        _ columns: [SeriesColumn],
        _ destination: String,
        from parts: (text: Int, labels: Int),
        matching instructionCount: Int = 0,
        refusal: EvaluationError?,
        _ value: (Labels) -> String?
    ) throws(EvaluationError) -> [SeriesColumn] {
        var stop = StopCheck(control)
        var columns = columns
        for index in columns.indices {
            let labels = columns[index].labels
            let lookups = EvaluationControl.labelWeight * (1 + parts.labels)
            try stop.count(lookups + instructionCount * labels.key.count / 8)
            // Reserve the most memory that the new labels can need. The new value counts twice, because it exists as a
            // string and in the new labels.
            let most = labels.key.count + 2 * (parts.text + parts.labels * labels.key.count)
            try charge(most)
            defer { control.memory.release(most) }
            guard let text = value(labels) else { continue }
            if let refusal { throw refusal }
            columns[index].labels = labels.setting(destination, to: text)
            if destination == Labels.metricName { columns[index].dropsName = false }
            try charge(columns[index].labels.key.count)
        }
        return try merged(columns)
    }

    private func charge(_ size: Int) throws(EvaluationError) {
        do {
            try control.memory.charge(size)
        } catch {
            throw .outOfMemory(error)
        }
    }

    /// The error for a string literal that is not valid UTF-8; nil if the literal is valid.
    ///
    /// Label values are always valid UTF-8. Replacing the invalid bytes by U+FFFD would make different values equal.
    private func encodingError(
        _ argument: Expression,
        _ role: String,
        _ call: Call
    ) -> EvaluationError? {
        guard case .string(let literal) = argument.withoutParentheses,
            let bytes = literal.invalidBytes
        else { return nil }
        return EvaluationError.execution(
            message: "invalid UTF-8 in the \(role) of \(call.function.rawValue)(): "
                + QuotedText.quote(bytes: bytes)
        )
    }

    private func labelName(
        _ argument: Expression,
        _ role: String,
        _ call: Call
    ) throws(EvaluationError) -> String {
        guard let name = validLabelName(argument) else {
            throw .execution(
                message: "invalid \(role) label name in \(call.function.rawValue)(): "
                    + string(argument)
            )
        }
        return name
    }

    /// The label name in a string literal; nil if it is empty or not valid UTF-8.
    func validLabelName(_ argument: Expression) -> String? {
        String(validating: literalBytes(argument), as: UTF8.self).flatMap { $0.isEmpty ? nil : $0 }
    }

    /// The bytes of a string literal, which may be invalid UTF-8.
    func literalBytes(_ argument: Expression) -> [UInt8] {
        guard case .string(let literal) = argument.withoutParentheses else { return [] }
        return literal.invalidBytes ?? Array(literal.value.utf8)
    }
}
