internal import MetricsModel

/// Reading of JSON in place; each function skips the blanks in front of what it reads.
extension TextCursor {
    /// The maximum nesting depth of a value that is skipped.
    private static var maximumDepth: Int { 16 }
    /// The maximum size in bytes of a string.
    private static var maximumStringSize: Int { 1 << 20 }

    /// Reads an object; `member` receives each name, still escaped, and must read the value.
    @inline(__always)
    mutating func takeObject(
        _ member: (TextBytes, inout TextCursor) throws(LineFault) -> Void
    ) throws(LineFault) {
        guard takeMark("{") else { throw unexpected("expected {") }
        guard !takeMark("}") else { return }
        repeat {
            let name = try takeJSONString()
            guard takeMark(":") else { throw unexpected("expected :") }
            try member(name, &self)
        } while takeMark(",")
        guard takeMark("}") else { throw unexpected("expected , or }") }
    }

    @inline(__always)
    mutating func takeArray(
        _ element: (inout TextCursor) throws(LineFault) -> Void
    ) throws(LineFault) {
        guard takeMark("[") else { throw unexpected("expected [") }
        guard !takeMark("]") else { return }
        repeat { try element(&self) } while takeMark(",")
        guard takeMark("]") else { throw unexpected("expected , or ]") }
    }

    /// The bytes between the quotes, with their escapes.
    mutating func takeJSONString() throws(LineFault) -> TextBytes {
        guard takeMark("\"") else { throw unexpected("expected a string") }
        let start = position
        guard let bytes = takeQuoted()?.bytes else { throw fault("the closing quote is missing") }
        guard bytes.count <= Self.maximumStringSize else {
            throw LineFault("the string has more than 1 MiB", at: start)
        }
        try checkEncoding(from: start)
        return bytes
    }

    /// Reads a float in any form that VictoriaMetrics or ``JSONLinesWriter`` writes.
    @inline(__always)
    mutating func takeJSONFloat() throws(LineFault) -> Double {
        skipBlanks()
        // An unquoted `NaN` is read as the stale marker. Only old versions of VictoriaMetrics write it, and the stale
        // marker is the only NaN that those versions store.
        if let value = takeFloat() { return value.isNaN ? StaleMarker.value : value }
        if take(word: "null") { return StaleMarker.value }
        var rest = self
        guard rest.take("\""), let value = rest.takeFloat(), rest.take("\"") else {
            throw unexpected("the value is not a number")
        }
        position = rest.position
        return value
    }

    @inline(__always)
    mutating func takeJSONInteger() throws(LineFault) -> Int64 {
        skipBlanks()
        let start = self
        guard let number = takeInteger(), next != UInt8(ascii: ".") else {
            throw start.unexpected("expected a whole number of 64 bits")
        }
        return number
    }

    mutating func skipJSONValue(depth: Int = 0) throws(LineFault) {
        guard depth < Self.maximumDepth else { throw fault("the value is nested too deeply") }
        skipBlanks()
        switch next {
        case UInt8(ascii: "{"):
            try takeObject { _, cursor throws(LineFault) in
                try cursor.skipJSONValue(depth: depth + 1)
            }
        case UInt8(ascii: "["):
            try takeArray { cursor throws(LineFault) in try cursor.skipJSONValue(depth: depth + 1) }
        case UInt8(ascii: "\""): _ = try takeJSONString()
        default: if !take(word: "true"), !take(word: "false") { _ = try takeJSONFloat() }
        }
    }

    /// Skips blanks, and then a character if it comes next.
    @inline(__always)
    mutating func takeMark(_ character: Unicode.Scalar) -> Bool {
        if take(character) { return true }
        skipBlanks()
        return take(character)
    }

    /// Decodes the escape sequence that follows a backslash; nil if it is not valid JSON.
    mutating func takeJSONEscape() -> Unicode.Scalar? {
        let letter = Unicode.Scalar(next)
        position += 1
        switch letter {
        case "\"", "\\", "/": return letter
        case "b": return "\u{8}"
        case "f": return "\u{c}"
        case "n": return "\n"
        case "r": return "\r"
        case "t": return "\t"
        case "u":
            guard let unit = takeCodeUnit() else { return nil }
            guard UTF16.isLeadSurrogate(unit) else { return Unicode.Scalar(unit) }
            guard take(word: "\\u"), let trail = takeCodeUnit(), UTF16.isTrailSurrogate(trail)
            else { return nil }
            let bits = UInt32(unit & 0x3ff) << 10 | UInt32(trail & 0x3ff)
            return Unicode.Scalar(0x10000 + bits)
        default: return nil
        }
    }

    private mutating func takeCodeUnit() -> UInt16? {
        var unit: UInt16 = 0
        for _ in 0..<4 {
            guard let digit = Character(Unicode.Scalar(next)).hexDigitValue else { return nil }
            unit = unit << 4 | UInt16(digit)
            position += 1
        }
        return unit
    }

    private func unexpected(_ reason: StaticString) -> LineFault {
        fault(isAtEnd ? "the line ends in the middle of its JSON" : reason)
    }
}
