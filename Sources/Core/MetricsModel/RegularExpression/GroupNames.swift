/// The two spellings of named groups: `(?P<name>…)`, which every version of RE2 knows, and `(?<name>…)`.
enum GroupNames {
    private static let short = "(?<"
    private static let long = "(?P<"

    /// Rewrites each `(?<name>…)` group of a pattern as `(?P<name>…)`.
    static func lengthened(_ pattern: String) -> String {
        guard pattern.contains(short) else { return pattern }
        var result: [UInt8] = []
        var rest = Array(pattern.utf8)[...]
        while !rest.isEmpty {
            let isGroup = rest.starts(with: short.utf8)
            let size = isGroup ? short.utf8.count : sizeOfNextPart(rest)
            result += isGroup ? Array(long.utf8) : Array(rest.prefix(size))
            rest = rest.dropFirst(size)
        }
        return String(decoding: result, as: UTF8.self)
    }

    /// Converts a part of a ``lengthened(_:)`` pattern back to its original spelling, for error messages.
    static func original(_ part: String, of pattern: String) -> String {
        pattern.contains(part) ? part : part.replacing(long, with: short)
    }

    /// The size in bytes of the quoted text, escape or character class that a pattern begins with; 1 for anything else.
    private static func sizeOfNextPart(_ pattern: ArraySlice<UInt8>) -> Int {
        if pattern.starts(with: #"\Q"#.utf8) {
            return sizeOfText(endingWith: #"\E"#, in: pattern) ?? pattern.count
        }
        switch pattern.first {
        case UInt8(ascii: "\\"): return min(2, pattern.count)
        case UInt8(ascii: "["): return sizeOfClass(pattern)
        default: return 1
        }
    }

    private static func sizeOfClass(_ pattern: ArraySlice<UInt8>) -> Int {
        var rest = pattern.dropFirst()
        if rest.first == UInt8(ascii: "^") { rest = rest.dropFirst() }
        // A `]` at the very start of a character class is a literal, and does not close the class.
        if rest.first == UInt8(ascii: "]") { rest = rest.dropFirst() }
        while let byte = rest.first, byte != UInt8(ascii: "]") {
            let isName = rest.starts(with: "[:".utf8)
            let nameSize = isName ? sizeOfText(endingWith: ":]", in: rest) : nil
            rest = rest.dropFirst(nameSize ?? (byte == UInt8(ascii: "\\") ? 2 : 1))
        }
        return pattern.count - rest.dropFirst().count
    }

    /// The number of bytes up to and including the first occurrence of `end`; nil if there is none.
    private static func sizeOfText(
        endingWith end: String,
        in pattern: ArraySlice<UInt8>
    ) -> Int? {
        var rest = pattern.dropFirst(2)
        while !rest.starts(with: end.utf8) {
            guard !rest.isEmpty else { return nil }
            rest = rest.dropFirst()
        }
        return pattern.count - rest.dropFirst(end.utf8.count).count
    }
}
