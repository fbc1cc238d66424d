/// A user-supplied string that is compared, hashed and ordered by its UTF-8 bytes.
///
/// `String` treats a precomposed "é" as equal to an "e" followed by a combining accent, but in Prometheus' data model
/// the two are different names. So dictionaries, sets and caches must use this type for keys that hold user-supplied
/// strings. `ArchitectureTests` enforces this rule.
public struct ByteString: Sendable, Hashable, Comparable {
    public let string: String

    public init(_ string: String) { self.string = string }

    public static func == (left: ByteString, right: ByteString) -> Bool {
        left.string.utf8.count == right.string.utf8.count && left.compare(to: right) == 0
    }

    public static func < (left: ByteString, right: ByteString) -> Bool {
        left.compare(to: right) < 0
    }

    public func hash(into hasher: inout Hasher) {
        var string = string
        string.withUTF8 { hasher.combine(bytes: UnsafeRawBufferPointer($0)) }
        // The byte 0xFF never occurs in UTF-8. It marks the end of the string, so that ("ab", "c") and ("a", "bc") get
        // different hashes.
        hasher.combine(UInt8.max)
    }

    private func compare(to other: ByteString) -> Int {
        var (left, right) = (string, other.string)
        return left.withUTF8 { left in right.withUTF8 { Int(compareBytes(left, $0)) } }
    }
}

extension ByteString: ExpressibleByStringLiteral, CustomStringConvertible {
    public init(stringLiteral string: String) { self.string = string }

    public var description: String { string }
}

extension Dictionary where Key == ByteString {
    /// The value whose key has the same UTF-8 bytes as `text`.
    public subscript(bytesOf text: String) -> Value? {
        get { self[ByteString(text)] }
        set { self[ByteString(text)] = newValue }
    }
}
