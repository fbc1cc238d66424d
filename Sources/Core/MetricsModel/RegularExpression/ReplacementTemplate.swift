/// A text in which `$1`, `${1}`, `$name` and `${name}` are replaced by the text that the capture groups matched.
///
/// `$$` is a dollar sign. A name without braces extends as far as possible: `$1x` refers to the group named `1x`.
public struct ReplacementTemplate: Sendable {
    private enum Part: Sendable {
        case text(String)
        case group(Int)
    }

    private var parts: [Part] = []

    public init(_ text: String, for expression: RegularExpression) {
        var rest = Substring(text)
        while let dollar = rest.firstIndex(of: "$") {
            parts.append(.text(String(rest[..<dollar])))
            rest = rest[rest.index(after: dollar)...]
            if rest.first == "$" {
                parts.append(.text("$"))
                rest.removeFirst()
            } else if let name = Self.takeName(&rest) {
                if let group = Self.group(name, expression) { parts.append(.group(group)) }
            } else {
                parts.append(.text("$"))
            }
        }
        parts.append(.text(String(rest)))
    }

    /// Whether the text contains `$`, and so may refer to a group.
    public static func hasReferences(_ text: String) -> Bool {
        text.utf8.contains(UInt8(ascii: "$"))
    }

    /// - Parameter captures: The captures of the expression: the whole match, then its groups.
    public func expand(_ captures: [String?]) -> String {
        var result = ""
        for part in parts {
            switch part {
            case .text(let text): result += text
            case .group(let index): result += captures[index] ?? ""
            }
        }
        return result
    }

    /// Reads `name` or `{name}`.
    ///
    /// Returns nil and reads nothing if there is neither.
    private static func takeName(_ text: inout Substring) -> Substring? {
        var rest = text
        let isBraced = rest.first == "{"
        if isBraced { rest.removeFirst() }
        let name = rest.prefix { $0 == "_" || $0.isLetter || $0.isNumber }
        guard !name.isEmpty else { return nil }
        rest = rest.dropFirst(name.count)
        if isBraced {
            guard rest.first == "}" else { return nil }
            rest.removeFirst()
        }
        text = rest
        return name
    }

    /// The group's number; nil if there is no such group, in which case the reference expands to an empty string.
    private static func group(_ name: Substring, _ expression: RegularExpression) -> Int? {
        // As in Prometheus, a reference with a leading zero, such as `$01`, is a group name and not a group number.
        if name == "0" || name.first != "0",
            name.utf8.allSatisfy({ $0 >= UInt8(ascii: "0") && $0 <= UInt8(ascii: "9") })
        {
            guard let index = Int(name), index <= expression.groupCount else { return nil }
            return index
        }
        return expression.groupIndex(named: String(name))
    }
}
