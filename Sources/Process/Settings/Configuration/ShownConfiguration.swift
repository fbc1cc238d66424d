internal import ConfigurationText

/// Values of a configuration as text, with masked passwords.
package struct ShownConfiguration: Sendable {
    struct Entry: Sendable {
        let key: ConfigurationKey
        let text: String
        /// Where the value was set; nil if it was not set, so that the default applies.
        let source: ValueSource?
    }

    /// The entries, in the order of ``ConfigurationKey/all``.
    let entries: [Entry]

    /// YAML that the same executable accepts as a file.
    ///
    /// Each value that was set is followed by a comment that names its source.
    package var yaml: String {
        var text = ""
        var section = ""
        for entry in entries {
            if entry.key.section != section {
                section = entry.key.section
                text += "\(section):\n"
            }
            text += "  \(entry.key.nameInSection): \(YAMLScalar.text(entry.text))"
            if let source = entry.source { text += "  # \(source)" }
            text += "\n"
        }
        return text
    }
}
