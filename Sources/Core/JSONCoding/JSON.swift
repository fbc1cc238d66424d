internal import MetricsModel

/// A JSON value, for documents that are not performance-critical.
///
/// Unlike Foundation's coders, it keeps the order of members, and compares names by bytes, not by Unicode equivalence.
package enum JSON: Sendable, Equatable {
    case null
    case boolean(Bool)
    case integer(Int64)
    /// A finite number.
    case number(Double)
    case string(String)
    case array([JSON])
    case object([Member])
    /// Already encoded JSON, which is written unchanged; ``JSONReader`` never returns this case.
    case verbatim(String)

    package struct Member: Sendable, Equatable {
        package var name: String
        package var value: JSON

        package init(_ name: String, _ value: JSON) {
            self.name = name
            self.value = value
        }

        package static func == (left: Member, right: Member) -> Bool {
            ByteString(left.name) == ByteString(right.name) && left.value == right.value
        }
    }

    /// The members of an object; none for other values.
    package var members: [Member] { if case .object(let members) = self { members } else { [] } }

    /// The elements of an array; none for other values.
    package var elements: [JSON] { if case .array(let elements) = self { elements } else { [] } }

    /// The string value of an object's member; empty if the member is missing or is not a string.
    package func text(of name: String) -> String { self[name]?.string ?? "" }

    /// The value of the object's member with this name; nil if there is no such member.
    package subscript(name: String) -> JSON? {
        members.first { ByteString($0.name) == ByteString(name) }?.value
    }

    package var string: String? { if case .string(let string) = self { string } else { nil } }

    /// The elements of a list of strings; nil for anything else.
    package var strings: [String]? {
        guard case .array(let elements) = self else { return nil }
        let strings = elements.compactMap(\.string)
        return strings.count == elements.count ? strings : nil
    }

    /// The value of an `integer` or `number` as a `Double`; nil for other values.
    package var number: Double? {
        switch self {
        case .integer(let integer): Double(integer)
        case .number(let number): number
        default: nil
        }
    }

    /// The same value with the members of all objects in the order of their names.
    package var sorted: JSON {
        switch self {
        case .array(let elements): .array(elements.map(\.sorted))
        case .object(let members):
            .object(
                members.map { Member($0.name, $0.value.sorted) }
                    .sorted { $0.name.utf8.lexicographicallyPrecedes($1.name.utf8) }
            )
        default: self
        }
    }

    /// The value as text without white space.
    ///
    /// - Parameter isUnsafe: Returns true for a character that must be escaped even though JSON does not require it.
    package func text(escaping isUnsafe: (Unicode.Scalar) -> Bool = { _ in false }) -> String {
        var text = ""
        write(to: &text, isUnsafe)
        return text
    }

    private func write(to text: inout String, _ isUnsafe: (Unicode.Scalar) -> Bool) {
        switch self {
        case .null: text += "null"
        case .boolean(let flag): text += "\(flag)"
        case .integer(let integer): text += "\(integer)"
        case .number(let number): text += "\(number)"
        case .string(let string): text += string.jsonQuoted(escaping: isUnsafe)
        case .verbatim(let json): text += json
        case .array(let elements):
            text += "["
            for (index, element) in elements.enumerated() {
                if index > 0 { text += "," }
                element.write(to: &text, isUnsafe)
            }
            text += "]"
        case .object(let members):
            text += "{"
            for (index, member) in members.enumerated() {
                if index > 0 { text += "," }
                text += member.name.jsonQuoted(escaping: isUnsafe) + ":"
                member.value.write(to: &text, isUnsafe)
            }
            text += "}"
        }
    }
}
