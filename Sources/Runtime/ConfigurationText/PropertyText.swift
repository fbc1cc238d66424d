/// Parses, validates and formats one property of a settings type.
package struct PropertyText<Settings>: Sendable {
    /// The placeholder for the value in `--help`, such as `DURATION`.
    package let placeholder: String
    /// A description of the accepted type and range.
    package let expectation: String
    package let form: ValueForm
    /// Parses a text, and assigns the value to the property in the given settings.
    package let assign: @Sendable (String, inout Settings) throws(ValueRefusal) -> Void
    /// Formats the property's value in the given settings, with passwords masked.
    package let text: @Sendable (Settings) -> String

    package init<Value>(
        _ path: any WritableKeyPath<Settings, Value> & Sendable,
        _ type: SettingType<Value>
    ) {
        placeholder = type.placeholder
        expectation = type.expectation
        form = type.form
        assign = { text, settings throws(ValueRefusal) in
            settings[keyPath: path] = try type.parse(text)
        }
        text = { type.format($0[keyPath: path]) }
    }

    /// Adapts a property of nested settings so that it can be parsed and formatted through the enclosing settings.
    ///
    /// - Parameters:
    ///   - path: The key path from the enclosing settings to the nested settings.
    ///   - property: The property of the nested settings.
    package init<Part>(
        _ path: any WritableKeyPath<Settings, Part> & Sendable,
        _ property: PropertyText<Part>
    ) {
        placeholder = property.placeholder
        expectation = property.expectation
        form = property.form
        assign = { text, settings throws(ValueRefusal) in
            try property.assign(text, &settings[keyPath: path])
        }
        text = { property.text($0[keyPath: path]) }
    }
}
