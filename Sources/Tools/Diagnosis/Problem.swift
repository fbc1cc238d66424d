/// Something that is wrong with a running cluster, and what to do about it.
package struct Problem: Sendable, Equatable {
    package enum Severity: Int, Sendable, Comparable {
        /// Requests fail, or samples may be lost.
        case critical
        /// Something does not work, and nobody notices yet.
        case warning
        /// Somebody should know.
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
    /// The page and heading that say more.
    package var page: String

    init(_ severity: Severity, _ text: String, remedy: String, page: String) {
        self.severity = severity
        // An error from elsewhere may end as a sentence does.
        let sentence = text.replacing(/([.?!])\.$/) { String($0.1) }
        // It may also have characters that a terminal would obey.
        self.text = String(
            String.UnicodeScalarView(
                sentence.unicodeScalars.map { $0.properties.generalCategory == .control ? " " : $0 }
            )
        )
        self.remedy = remedy
        self.page = page
    }
}

/// Words for texts of problems.
enum Words {
    /// `a`, `a and b`, `a, b and 3 others`.
    static func list(_ names: [String]) -> String {
        switch names.count {
        case 0...1: names.first ?? ""
        case 2...4: names.dropLast().joined(separator: ", ") + " and " + names[names.count - 1]
        default: names.prefix(3).joined(separator: ", ") + " and \(names.count - 3) others"
        }
    }

    /// `1 ingester`, `2 ingesters`.
    static func count(_ count: Int, _ noun: String) -> String {
        "\(count) \(noun)\(count == 1 ? "" : "s")"
    }

    /// A number from a page, which may be anything, without its fraction.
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
