package import MetricsModel

/// A value of a YAML document, with its aliases and merge keys resolved.
///
/// A scalar has no type of its own. As in Go, the field that it is decoded into determines the type: `no` is false for
/// a flag, and the text "no" for a label.
package struct YAMLNode: Sendable {
    package enum Content: Sendable {
        case scalar(String, Style)
        case sequence([YAMLNode])
        /// No two entries have the same key. Entries that were added by a merge key (`<<`) come last.
        case mapping([Entry])
    }

    /// How a scalar is written.
    package enum Style: Sendable {
        /// A scalar without quotes; only such a scalar can be null or a merge key.
        case plain
        case quoted
        /// A scalar on lines of its own, after `|` or `>`.
        case block
    }

    /// A key of a mapping with its value.
    package struct Entry: Sendable {
        package var key: ByteString
        package var value: YAMLNode
        /// Where the key is.
        package var position: YAMLPosition
        /// Whether the entry comes from a merge key (`<<: *small`).
        package var isMerged = false

        package init(_ key: String, _ value: YAMLNode, at position: YAMLPosition = .unknown) {
            self.key = ByteString(key)
            self.value = value
            self.position = position
        }

        /// The key as text.
        package var name: String { key.string }
    }

    package var content: Content
    /// Where the value starts; for an alias, where its anchor is.
    package var position: YAMLPosition

    package init(_ content: Content, at position: YAMLPosition = .unknown) {
        self.content = content
        self.position = position
    }

    /// The elements of a list; nil for other values.
    package var sequence: [YAMLNode]? {
        if case .sequence(let elements) = content { elements } else { nil }
    }

    /// The entries of a mapping; nil for other values.
    package var mapping: [Entry]? {
        if case .mapping(let entries) = content { entries } else { nil }
    }

    /// The value of a key of a mapping; takes linear time.
    package subscript(key: ByteString) -> YAMLNode? { mapping?.first { $0.key == key }?.value }
}

/// A position in a text.
package struct YAMLPosition: Sendable, Equatable {
    /// The line number, starting at 1.
    package var line: Int
    /// The column, counted in Unicode scalars and starting at 1.
    package var column: Int

    /// The position of values that were not read from a text.
    package static let unknown = YAMLPosition(line: 0, column: 0)

    package init(line: Int, column: Int) {
        self.line = line
        self.column = column
    }
}
