/// Something in a file that is accepted, but may not do what its author expects.
package struct ConfigurationWarning: Sendable, Equatable, CustomStringConvertible {
    /// The first key that caused the warning, such as `overrides.team-a.ingestion_rate`.
    package let key: String
    package let source: ValueSource
    /// The number of other locations in the file with the same warning.
    package internal(set) var otherLocationCount = 0
    /// The message, such as what the setting means in Engram and what to write instead.
    package let text: String

    package init(key: String, source: ValueSource, text: String) {
        self.key = key
        self.source = source
        self.text = text
    }

    package var description: String {
        let more =
            switch otherLocationCount {
            case 0: ""
            case 1: " and 1 more place"
            default: " and \(otherLocationCount) more places"
            }
        return "\(key) in \(source)\(more): \(text)"
    }
}
