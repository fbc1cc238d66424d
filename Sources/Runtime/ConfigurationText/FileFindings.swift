internal import YAMLCoding

/// The errors and warnings of a file, collected so that all are reported at once.
package struct FileFindings {
    /// The maximum number of errors that are kept; further ones are only counted.
    static let maximumCount = MessageLimits.maximumCount

    package private(set) var warnings: [ConfigurationWarning] = []
    /// The total number of errors, including those beyond ``maximumCount``.
    package private(set) var mistakeCount = 0
    private var mistakes: [ConfigurationError] = []
    /// The index in ``warnings`` of each warning, keyed by its text.
    private var known: [String: Int] = [:]

    package init() {}

    package mutating func add(_ mistake: @autoclosure () -> ConfigurationError) {
        mistakeCount += 1
        if mistakes.count < Self.maximumCount { mistakes.append(mistake()) }
    }

    /// Adds a warning; if a warning with the same text exists, only its count of other locations is increased.
    package mutating func warn(_ key: String, _ source: ValueSource, _ text: String) {
        if let index = known[text] {
            warnings[index].otherLocationCount += 1
        } else {
            known[text] = warnings.count
            warnings.append(ConfigurationWarning(key: key, source: source, text: text))
        }
    }

    /// All mistakes combined into a single error; nil if there are none.
    package var error: ConfigurationError? {
        guard let first = mistakes.first else { return nil }
        guard mistakeCount > 1 else { return first }
        // Errors without a line number come first.
        let sorted = mistakes.enumerated()
            .sorted { ($0.element.line ?? 0, $0.offset) < ($1.element.line ?? 0, $1.offset) }
        return .several(sorted.map(\.element), count: mistakeCount)
    }

    /// - Throws: ``error``.
    package func check() throws(ConfigurationError) { if let error { throw error } }
}
