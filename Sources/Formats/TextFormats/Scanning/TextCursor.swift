internal import Glibc

/// Borrowed bytes of a text.
package typealias TextBytes = UnsafeBufferPointer<UInt8>

/// A position in a text, which moves forward.
struct TextCursor {
    let text: TextBytes
    var position = 0

    init(_ text: TextBytes) { self.text = text }

    var isAtEnd: Bool { position >= text.count }

    /// The byte at the position; at the end of the text it is a line feed, so the last line need not end with one.
    @inline(__always)
    var next: UInt8 { position < text.count ? text[position] : .lineFeed }

    /// Whether a word ends at the position.
    @inline(__always)
    var isAtBreak: Bool { next.isBlank || next == .lineFeed }

    /// The position of the next line feed, or the end.
    var lineEnd: Int {
        guard !isAtEnd, let base = text.baseAddress,
            let found = memchr(base + position, Int32(UInt8.lineFeed), text.count - position)
        else { return text.count }
        return UnsafeRawPointer(found) - UnsafeRawPointer(base)
    }

    /// The bytes from `start` to the current position.
    @inline(__always)
    func bytes(from start: Int) -> TextBytes { TextBytes(rebasing: text[start..<position]) }

    /// Skips an ASCII character other than the line feed, if it comes next.
    @inline(__always)
    mutating func take(_ character: Unicode.Scalar) -> Bool {
        guard next == UInt8(ascii: character) else { return false }
        position &+= 1
        return true
    }

    /// Skips the given bytes if they come next, and returns whether they did.
    @inline(__always)
    mutating func take(_ bytes: TextBytes) -> Bool {
        guard bytes.count <= text.count &- position, let wanted = bytes.baseAddress,
            let base = text.baseAddress, memcmp(base + position, wanted, bytes.count) == 0
        else { return false }
        position &+= bytes.count
        return true
    }

    mutating func take(word: StaticString) -> Bool { take(TextBytes(word)) }

    /// Skips bytes as long as they match a predicate; the predicate must return false for a line feed.
    @inline(__always) @discardableResult
    mutating func take(while test: (UInt8) -> Bool) -> TextBytes {
        let start = position
        var index = start
        while index < text.count, test(text[index]) { index &+= 1 }
        position = index
        return bytes(from: start)
    }

    mutating func takeWord() -> TextBytes { take { !$0.isBlank && $0 != .lineFeed } }

    @inline(__always)
    mutating func skipBlanks() { take(while: \.isBlank) }

    /// Skips blanks and a byte-order mark, which can occur in the middle of concatenated files.
    @inline(__always)
    mutating func skipIndentation() {
        if next == 0xef { _ = take(word: "\u{feff}") }
        skipBlanks()
    }

    /// Skips text in quotes, in which a backslash escapes the next byte.
    ///
    /// - Precondition: The opening quote was skipped.
    /// - Returns: The bytes between the quotes; nil if there is no closing quote.
    @inline(__always)
    mutating func takeQuoted() -> (bytes: TextBytes, hasEscapes: Bool)? {
        var (index, hasEscapes) = (position, false)
        while index < text.count {
            if text[index] == UInt8(ascii: "\"") {
                defer { position = index &+ 1 }
                return (TextBytes(rebasing: text[position..<index]), hasEscapes)
            }
            if text[index] == .backslash {
                hasEscapes = true
                index &+= 1
            }
            index &+= 1
        }
        return nil
    }

    func fault(_ reason: StaticString) -> LineFault { LineFault(reason, at: position) }

    /// Checks that the bytes from `start` to the current position are valid UTF-8.
    func checkEncoding(from start: Int) throws(LineFault) {
        let bytes = bytes(from: start)
        guard bytes.reduce(0, |) >= 0x80 else { return }
        do throws(UTF8.ValidationError) {
            _ = try UTF8Span(validating: bytes.span)
        } catch {
            throw LineFault("the text is not UTF-8", at: start + error.byteOffsets.lowerBound)
        }
    }
}

extension UInt8 {
    static var lineFeed: UInt8 { 0x0a }
    static var backslash: UInt8 { 0x5c }

    /// A space, a tab, or the carriage return of Windows' line ends.
    @inline(__always)
    var isBlank: Bool { self == 0x20 || self == 0x09 || self == 0x0d }

    @inline(__always)
    var isDigit: Bool { self &- 0x30 < 10 }
}

extension UnsafeBufferPointer<UInt8> {
    static var empty: TextBytes { TextBytes(start: nil, count: 0) }

    /// - Parameter text: A literal with more than one character.
    @inline(__always)
    init(_ text: StaticString) { self.init(start: text.utf8Start, count: text.utf8CodeUnitCount) }

    @inline(__always)
    package func equals(_ word: StaticString) -> Bool {
        var cursor = TextCursor(self)
        return count == word.utf8CodeUnitCount && cursor.take(word: word)
    }

    var string: String { String(decoding: self, as: UTF8.self) }
}
