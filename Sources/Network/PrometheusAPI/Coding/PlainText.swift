internal import MetricsModel

/// Text that needs no escapes in JSON: ASCII without control characters, quotes, backslashes, `<`, `>` and `&`.
enum PlainText {
    /// Whether every byte is plain, so that the text needs neither escaping nor UTF-8 validation.
    static func isPlain(_ text: UnsafeBufferPointer<UInt8>) -> Bool {
        specialCount(UnsafeRawBufferPointer(text)) == 0
    }

    /// Writes plain text in quotes.
    ///
    /// - Precondition: The memory has room for the text and two bytes more.
    /// - Returns: The number of bytes written.
    @discardableResult @inline(__always)
    static func quote(
        _ text: UnsafeBufferPointer<UInt8>,
        to target: UnsafeMutableRawBufferPointer
    ) -> Int {
        target[0] = UInt8(ascii: "\"")
        let rest = UnsafeMutableRawBufferPointer(rebasing: target[1...])
        rest.copyMemory(from: UnsafeRawBufferPointer(text))
        rest[text.count] = UInt8(ascii: "\"")
        return text.count + 2
    }

    /// Writes an object of label names and values.
    ///
    /// - Returns: The number of bytes written; 0 if a name or value is not plain or the memory is too small.
    static func write(_ labels: Labels, to target: UnsafeMutableRawBufferPointer) -> Int {
        labels.key.withUnsafeBufferPointer { key in
            // The JSON object needs at most the size of the series key plus two braces. Each label has six bytes of
            // punctuation in JSON (four quotes, a colon and a comma), and at least six bytes of overhead in the series
            // key.
            guard target.count >= key.count + 2 else { return 0 }
            var cursor = LabelCursor(key)
            var offset = 1
            var quotes = 0
            while let (name, value) = cursor.next() {
                offset += quote(name, to: .init(rebasing: target[offset...]))
                target[offset] = UInt8(ascii: ":")
                offset += 1
                offset += quote(value, to: .init(rebasing: target[offset...]))
                target[offset] = UInt8(ascii: ",")
                offset += 1
                quotes += 4
            }
            target[0] = UInt8(ascii: "{")
            // The closing brace replaces the last comma.
            let end = max(offset - 1, 1)
            target[end] = UInt8(ascii: "}")
            // The object is plain if its only special bytes are the quotes that were written above. Scanning the whole
            // object once is faster than scanning each short name and value.
            return specialCount(.init(rebasing: target[...end])) == quotes ? end + 1 : 0
        }
    }

    /// The number of bytes that are not plain.
    private static func specialCount(_ text: UnsafeRawBufferPointer) -> Int {
        var count = 0
        var offset = 0
        while offset < text.count {
            // The inner loop has no branches and its sum fits into a byte, so the compiler can test 16 bytes at a time.
            let end = min(offset + 224, text.count)
            var sum: UInt8 = 0
            for index in offset..<end { sum &+= isSpecial(text[index]) }
            count += Int(sum)
            offset = end
        }
        return count
    }

    /// 0 for a plain byte, 1 for others.
    @inline(__always)
    private static func isSpecial(_ byte: UInt8) -> UInt8 {
        func bit(_ condition: Bool) -> UInt8 { condition ? 1 : 0 }
        let isUnprintable = bit(byte &- 0x20 >= 0x7f - 0x20)
        // One comparison finds both `"` and `&`, which differ in one bit; the same holds for `<` and `>`.
        return isUnprintable | bit(byte | 4 == UInt8(ascii: "&"))
            | bit(byte | 2 == UInt8(ascii: ">")) | bit(byte == UInt8(ascii: "\\"))
    }
}
