/// How the text of one kind of value is read, checked and written.
package struct SettingType<Value: Sendable>: Sendable {
    /// The placeholder for the value in `--help`, such as `DURATION`.
    package let placeholder: String
    /// A description of the accepted values, for the documentation and for refusals: `a duration from 0 to 30d`.
    package let expectation: String
    package let form: ValueForm
    /// Reads a text, or says why it is refused.
    package let parse: @Sendable (String) throws(ValueRefusal) -> Value
    /// Writes a value as ``parse`` reads it.
    package let format: @Sendable (Value) -> String

    /// Creates a type whose `parse` closure supplies the reason for refusing a value.
    package init(
        _ placeholder: String,
        _ expectation: String,
        _ form: ValueForm,
        parse: @escaping @Sendable (String) throws(ValueRefusal) -> Value,
        format: @escaping @Sendable (Value) -> String
    ) {
        self.placeholder = placeholder
        self.expectation = expectation
        self.form = form
        self.parse = parse
        self.format = format
    }

    /// Creates a type from a `read` closure that returns nil for an invalid text.
    ///
    /// The reason given for such a text is the word "expected", followed by `expectation`.
    package init(
        _ placeholder: String,
        _ expectation: String,
        _ form: ValueForm = .text,
        read: @escaping @Sendable (String) -> Value?,
        format: @escaping @Sendable (Value) -> String
    ) {
        self.init(
            placeholder,
            expectation,
            form,
            parse: { text throws(ValueRefusal) in
                guard let value = read(text) else {
                    throw ValueRefusal(reason: "expected \(expectation)")
                }
                return value
            },
            format: format
        )
    }
}

/// How YAML and JSON write a kind of value.
package enum ValueForm: Sendable {
    case text
    case number
    /// A number of bytes, or a text with a unit.
    case size
    case boolean
    /// A string such as `1h30m`; unlike other strings, two durations can be compared numerically.
    case duration
    /// A list of words, or one text with commas between them.
    case list
    /// Nested lists and mappings.
    case structure
}

/// Why a text is not a value of its type.
package struct ValueRefusal: Error {
    /// The explanation, which follows the key and the value in the error message.
    package let reason: String

    package init(reason: String) {
        self.reason = reason
    }
}
