/// A unit such as `By/s` in the words of Prometheus: `bytes` and `per_second`.
struct UnitWords: ~Copyable {
    private typealias Table = [(unit: StaticString, word: StaticString)]

    /// The words for units; `tibibytes` is misspelt as in Prometheus, because series names have to match.
    private static let mainWords: Table = [
        ("1", ""), ("s", "seconds"), ("By", "bytes"), ("ms", "milliseconds"),
        ("us", "microseconds"), ("ns", "nanoseconds"), ("min", "minutes"), ("h", "hours"),
        ("d", "days"), ("KiBy", "kibibytes"), ("MiBy", "mebibytes"), ("GiBy", "gibibytes"),
        ("TiBy", "tibibytes"), ("KBy", "kilobytes"), ("MBy", "megabytes"), ("GBy", "gigabytes"),
        ("TBy", "terabytes"), ("m", "meters"), ("V", "volts"), ("A", "amperes"), ("J", "joules"),
        ("W", "watts"), ("g", "grams"), ("Cel", "celsius"), ("Hz", "hertz"), ("%", "percent"),
    ]
    private static let perWords: Table = [
        ("s", "second"), ("m", "minute"), ("h", "hour"), ("d", "day"), ("w", "week"),
        ("mo", "month"), ("y", "year"),
    ]

    /// The word for the unit before the slash; empty if that unit is missing, `1` or an annotation.
    private(set) var main = ByteBuffer()
    /// `per_` and the word for the unit after the slash; empty if that unit is missing or an annotation.
    private(set) var per = ByteBuffer()

    /// Parses a unit into ``main`` and ``per``.
    ///
    /// - Parameter escapes: Whether characters that are invalid in classic metric names become underscores.
    mutating func read(_ unit: Bytes, escapes: Bool) {
        main.removeAll()
        per.removeAll()
        let slash = unit.firstIndex(of: UInt8(ascii: "/")) ?? unit.count
        Self.append(Self.word(for: unit[..<slash], in: Self.mainWords), to: &main, escapes: escapes)
        let divisor = Self.word(for: unit[slash...].dropFirst(), in: Self.perWords)
        guard !divisor.isEmpty else { return }
        per.append(literal: "per_")
        Self.append(divisor, to: &per, escapes: escapes)
    }

    /// Appends ``main`` and ``per`` joined by an underscore, which is how metadata spells the unit.
    func appendJoined(to text: inout ByteBuffer) {
        text.append(main.bytes)
        if main.count > 0, per.count > 0 { text.append(.underscore) }
        text.append(per.bytes)
        if text.bytes.last == .underscore { text.truncate(to: text.count - 1) }
    }

    private static func word(for part: Slice<Bytes>, in table: Table) -> Bytes {
        var part = part.drop(while: isSpace)
        while let last = part.last, isSpace(last) { part = part.dropLast() }
        // Text in braces is an annotation, not a unit.
        guard !part.isEmpty, !part.contains(UInt8(ascii: "{")), !part.contains(UInt8(ascii: "}"))
        else { return .empty }
        let unit = Bytes(rebasing: part)
        return table.first { unit.equals($0.unit) }.map { Bytes($0.word) } ?? unit
    }

    private static func isSpace(_ byte: UInt8) -> Bool {
        byte == 0x20 || (0x09...0x0d).contains(byte)
    }

    private static func append(_ word: Bytes, to text: inout ByteBuffer, escapes: Bool) {
        guard escapes else { return text.append(word) }
        for byte in word {
            if byte.isInMetricName {
                text.append(byte)
            } else if let last = text.bytes.last, last != .underscore {
                text.append(.underscore)
            }
        }
    }
}

extension UInt8 {
    /// Whether the byte is valid in a classic metric name and is not an underscore.
    var isInMetricName: Bool { isLetterOrDigit || self == UInt8(ascii: ":") }
}
