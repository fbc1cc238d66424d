/// Something that is wrong with a running cluster, and what to do about it.
package struct Problem: Sendable, Equatable {
    package enum Severity: Int, Sendable, Comparable {
        /// Requests fail, or samples may be lost.
        case critical
        /// Something is broken, but users are not affected yet.
        case warning
        /// Information that an operator should be aware of.
        case notice

        package static func < (left: Severity, right: Severity) -> Bool {
            left.rawValue < right.rawValue
        }
    }

    package var severity: Severity
    /// A sentence that says what is wrong.
    package var text: String
    /// Sentences that say what to do.
    package var remedy: String
    /// The documentation page and anchor with more details.
    package var page: String

    init(_ severity: Severity, _ text: String, remedy: String, page: String) {
        self.severity = severity
        // `text` may end with an error message that has its own final punctuation. Drop the period that the caller
        // added after that message.
        let sentence = text.replacing(/([.?!])\.$/) { String($0.1) }
        // An error message in `text` may also contain control characters. Replace them with spaces, so that a terminal
        // does not interpret them.
        self.text = String(
            String.UnicodeScalarView(
                sentence.unicodeScalars.map { $0.properties.generalCategory == .control ? " " : $0 }
            )
        )
        self.remedy = remedy
        self.page = page
    }
}

/// Formats lists, counts and durations for problem descriptions.
enum Words {
    /// Joins names for a sentence, as in `a`, `a and b`, or `a, b, c and 2 others`.
    static func list(_ names: [String]) -> String {
        switch names.count {
        case 0...1: names.first ?? ""
        case 2...4: names.dropLast().joined(separator: ", ") + " and " + names[names.count - 1]
        default: names.prefix(3).joined(separator: ", ") + " and \(names.count - 3) others"
        }
    }

    /// Formats a count with its noun, as in `1 ingester` or `2 ingesters`.
    static func count(_ count: Int, _ noun: String) -> String {
        "\(count) \(noun)\(count == 1 ? "" : "s")"
    }

    /// Truncates a metric value to an integer, clamping it first because it may be arbitrarily large.
    static func whole(_ number: Double) -> Int { Int(max(-1e15, min(1e15, number))) }

    /// A time span in one unit: `95 s`, `12 min`, `30 h`, `3 days`.
    static func span(milliseconds: Int64) -> String { span(seconds: Double(milliseconds) / 1000) }

    static func span(seconds: Double) -> String {
        let seconds = whole(seconds)
        return switch seconds {
        case ..<120: "\(seconds) s"
        case ..<7200: "\(seconds / 60) min"
        case ..<172_800: "\(seconds / 3600) h"
        default: "\(seconds / 86_400) days"
        }
    }
}
