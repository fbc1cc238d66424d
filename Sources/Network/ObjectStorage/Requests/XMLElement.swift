/// An element of the small XML documents that S3 and STS answer with.
///
/// Attributes and namespace prefixes are dropped. A document with a `DOCTYPE` is refused, so that it cannot define
/// entities that expand to large texts.
struct XMLElement: Sendable, Equatable {
    let name: String
    private(set) var children: [XMLElement] = []
    private var content: [UInt8] = []

    private static let maximumDepth = 16
    /// The maximum number of elements, about ten times as many as a page of 1000 objects has.
    private static let maximumElementCount = 100_000

    private init(name: String) { self.name = name }

    /// The root of a document; nil if it is damaged, cut off or too large.
    init?(document: [UInt8]) {
        var rest = document[...]
        var open: [XMLElement] = []
        var count = 0
        while let text = rest.take(through: "<") {
            if !open.isEmpty {
                guard let text = Self.unescaped(text) else { return nil }
                open[open.count - 1].content += text
            }
            if rest.skip("![CDATA[") {
                guard let text = rest.take(through: "]]>"), !open.isEmpty else { return nil }
                open[open.count - 1].content += text
                continue
            }
            if let end = rest.skip("?") ? "?>" : rest.skip("!--") ? "-->" : nil {
                guard rest.take(through: end) != nil else { return nil }
                continue
            }
            let closes = rest.skip("/")
            guard !rest.skip("!"), let tag = rest.take(through: ">") else { return nil }
            let name = Self.name(in: tag)
            if !closes {
                count += 1
                guard open.count < Self.maximumDepth, count <= Self.maximumElementCount else {
                    return nil
                }
                open.append(XMLElement(name: name))
            }
            guard closes || tag.last == UInt8(ascii: "/") else { continue }
            guard let element = open.popLast(), element.name == name else { return nil }
            guard !open.isEmpty else {
                self = element
                return
            }
            open[open.count - 1].children.append(element)
        }
        return nil
    }

    var text: String { String(decoding: content, as: UTF8.self) }

    /// The first child with the given name.
    subscript(name: String) -> XMLElement? { children.first { $0.name == name } }

    private static func name(in tag: ArraySlice<UInt8>) -> String {
        let whole = tag.prefix { $0 > 0x20 && $0 != UInt8(ascii: "/") }
        let start = whole.lastIndex(of: UInt8(ascii: ":")).map { $0 + 1 } ?? whole.startIndex
        return String(decoding: whole[start...], as: UTF8.self)
    }

    private static func unescaped(_ text: ArraySlice<UInt8>) -> [UInt8]? {
        var rest = text
        var bytes: [UInt8] = []
        while let plain = rest.take(through: "&") {
            guard let character = rest.take(through: ";").flatMap(entity) else { return nil }
            bytes += plain
            bytes += character.utf8
        }
        return bytes + rest
    }

    private static func entity(_ name: ArraySlice<UInt8>) -> Unicode.Scalar? {
        switch String(decoding: name, as: UTF8.self) {
        case "amp": "&"
        case "lt": "<"
        case "gt": ">"
        case "quot": "\""
        case "apos": "'"
        case let code where code.hasPrefix("#x"):
            UInt32(code.dropFirst(2), radix: 16).flatMap(Unicode.Scalar.init)
        case let code where code.hasPrefix("#"):
            UInt32(code.dropFirst()).flatMap(Unicode.Scalar.init)
        default: nil
        }
    }
}

extension ArraySlice<UInt8> {
    fileprivate mutating func skip(_ word: String) -> Bool {
        guard starts(with: word.utf8) else { return false }
        self = dropFirst(word.utf8.count)
        return true
    }

    /// Consumes the bytes up to and including the first occurrence of `mark`, and returns the bytes before `mark`.
    ///
    /// Returns nil if `mark` does not occur.
    fileprivate mutating func take(through mark: String) -> ArraySlice<UInt8>? {
        let mark = Array(mark.utf8)
        var index = startIndex
        while index < endIndex, self[index] != mark[0] || !self[index...].starts(with: mark) {
            index += 1
        }
        guard index < endIndex else { return nil }
        defer { self = self[(index + mark.count)...] }
        return self[..<index]
    }
}
