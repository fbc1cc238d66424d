internal import Foundation

/// A name and its value, as used for HTTP headers and resource attributes in the tracing settings.
package struct NamedText: Sendable, Equatable {
    package var name: String
    package var value: String

    /// The maximum size in bytes of the text that ``list(_:)`` accepts.
    private static let maximumSize = 16 << 10
    private static let nameMarks = "!#$%&'*+-.^_`|~/".utf8

    package init(_ name: String, _ value: String) {
        self.name = name
        self.value = value
    }

    /// Reads `name=value,name=value` with percent-encoded values, the format of OpenTelemetry's environment variables.
    package static func list(_ text: String) -> [NamedText]? {
        guard text.utf8.count <= maximumSize else { return nil }
        var list: [NamedText] = []
        for item in text.split(separator: ",") where !item.allSatisfy(\.isWhitespace) {
            let parts = item.split(separator: "=", maxSplits: 1, omittingEmptySubsequences: false)
                .map { $0.trimmingCharacters(in: .whitespacesAndNewlines) }
            guard parts.count == 2, isName(parts[0]), let value = parts[1].removingPercentEncoding
            else { return nil }
            list.append(NamedText(parts[0], value))
        }
        return list
    }

    /// The text form, as ``list(_:)`` reads it.
    package var text: String {
        name + "=" + value.replacing("%", with: "%25").replacing(",", with: "%2C")
    }

    /// Whether the name and the value form a valid HTTP header.
    ///
    /// This check is not left to the HTTP client, because the client's error for an invalid header would reveal the
    /// value.
    package var isHeader: Bool {
        !name.contains("/") && value.utf8.allSatisfy { $0 >= 0x20 && $0 < 0x7F }
    }

    /// Returns a `name=value` list with each value replaced by `***`, even if the list is not valid.
    package static func masked(_ text: String) -> String {
        text.split(separator: ",").map { item in
            let name = String(item.prefix { $0 != "=" })
            return isName(name) && !item.hasSuffix("=") && name != item
                ? name + "=***" : "header=***"
        }.joined(separator: ",")
    }

    private static func isName(_ text: String) -> Bool {
        !text.isEmpty
            && text.utf8.allSatisfy { byte in
                let character = Character(Unicode.Scalar(byte))
                return byte < 0x80 && (character.isLetter || character.isNumber)
                    || nameMarks.contains(byte)
            }
    }
}
