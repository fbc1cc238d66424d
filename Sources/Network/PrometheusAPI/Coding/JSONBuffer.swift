package import MetricsModel
package import NIOCore
internal import TextFormats

/// Writes JSON text straight into a byte buffer; the caller places commas and brackets.
package struct JSONBuffer {
    package private(set) var bytes: ByteBuffer
    /// The number of bytes that escaping has added and that are not yet charged to the request's memory.
    ///
    /// Callers charge only for the unescaped strings, but escaping can make a string six times as long. The value is
    /// nil once a charge has been refused.
    private var escapeSize: Int? = 0
    /// The maximum size of the text in bytes; the default leaves a margin below the 4 GiB at which a `ByteBuffer` traps.
    var maximumSize = 4_000_000_000
    private var isTooLarge = false

    private static let escapeStep = 256 << 10

    /// - Parameter capacity: The expected size of the text in bytes; at most 1 GiB is allocated in advance.
    package init(capacity: Int = 1024) {
        bytes = ByteBufferAllocator().buffer(capacity: min(capacity, 1 << 30))
    }

    /// Returns the text for a response.
    ///
    /// - Throws: ``APIError`` if the text has exceeded ``maximumSize``.
    func completeBytes() throws(APIError) -> ByteBuffer {
        guard isTooLarge else { return bytes }
        throw APIError(
            .execution,
            "the response has more than \(maximumSize) bytes; ask for fewer series"
        )
    }

    /// Discards the text if `size` more bytes would exceed ``maximumSize``.
    ///
    /// Numbers and single bytes skip this check. They are short, and the comma or bracket after them is checked.
    private mutating func makeRoom(for size: Int) {
        guard bytes.writerIndex + size > maximumSize else { return }
        isTooLarge = true
        bytes.clear()
    }

    package mutating func raw(_ text: StaticString) {
        makeRoom(for: text.utf8CodeUnitCount)
        bytes.writeStaticString(text)
    }

    /// Appends text that is already valid JSON.
    package mutating func raw(json text: String) {
        makeRoom(for: text.utf8.count)
        bytes.writeString(text)
    }

    package mutating func raw(ascii byte: UInt8) { bytes.writeInteger(byte) }

    package mutating func string(_ text: String) {
        var text = text
        text.withUTF8 { string($0) }
    }

    /// Writes a quoted string.
    ///
    /// Control characters, quotes, backslashes and characters with a meaning in HTML are escaped. Bytes that are not
    /// UTF-8 become U+FFFD.
    package mutating func string(_ text: UnsafeBufferPointer<UInt8>) {
        if PlainText.isPlain(text) {
            makeRoom(for: text.count + 2)
            bytes.writeWithUnsafeMutableBytes(minimumWritableBytes: text.count + 2) {
                PlainText.quote(text, to: $0)
            }
        } else if let before = escapeSize {
            let quoted = String(decoding: text, as: UTF8.self).jsonQuoted(escaping: Self.isUnsafe)
            let size = before + quoted.utf8.count - text.count - 2
            escapeSize = size
            if size >= Self.escapeStep {
                escapeSize = RequestMemory.current?.takeForText(size) == false ? nil : 0
            }
            raw(json: quoted)
        }
    }

    /// Whether a character is escaped even though JSON does not require it: DEL, and characters that are special in
    /// HTML.
    static func isUnsafe(_ scalar: Unicode.Scalar) -> Bool {
        scalar == "<" || scalar == ">" || scalar == "&" || scalar == "\u{7f}"
    }

    /// Writes an object of label names and values, in order of name.
    package mutating func labels(_ labels: Labels) {
        // Reserve the size of the series key plus two braces. Without escapes, a label takes at most as many bytes in
        // JSON as in the series key.
        let size = labels.key.count + 2
        makeRoom(for: size)
        let written = bytes.writeWithUnsafeMutableBytes(minimumWritableBytes: size) {
            PlainText.write(labels, to: $0)
        }
        if written == 0 { escapedLabels(labels) }
    }

    private mutating func escapedLabels(_ labels: Labels) {
        raw("{")
        var isFirst = true
        labels.visitLabels { name, value in
            if !isFirst { raw(",") }
            isFirst = false
            string(name)
            raw(":")
            string(value)
        }
        raw("}")
    }

    /// Writes milliseconds as seconds with three decimals; a whole number of seconds gets no decimals.
    package mutating func timestamp(_ milliseconds: Int64) {
        if milliseconds < 0 { raw("-") }
        let magnitude = milliseconds.magnitude
        integer(magnitude / 1000)
        let fraction = magnitude % 1000
        guard fraction > 0 else { return }
        raw(".")
        for divisor: UInt64 in [100, 10, 1] {
            raw(ascii: UInt8(ascii: "0") + UInt8(fraction / divisor % 10))
        }
    }

    package mutating func points(_ timestamps: [Int64], _ values: [Double]) {
        points(timestamps, values) {}
    }

    /// Writes a list of points, in parts of 10,000 points each.
    ///
    /// - Parameter check: Called before each part; an error that it throws ends the writing.
    package mutating func points(
        _ timestamps: [Int64],
        _ values: [Double],
        check: () throws -> Void
    ) rethrows {
        raw("[")
        var first = 0
        while first < timestamps.count {
            try check()
            let end = min(first + 10_000, timestamps.count)
            if first > 0 { raw(",") }
            bytes.writeWithUnsafeMutableBytes(
                minimumWritableBytes: (end - first) * NumberText.maximumSize
            ) { target in
                target.withMemoryRebound(to: UInt8.self) { target in
                    guard let base = target.baseAddress else { return 0 }
                    var text = NumberText(base)
                    for index in first..<end { text.point(timestamps[index], values[index]) }
                    return text.count
                }
            }
            first = end
        }
        raw("]")
    }

    package mutating func integer(_ value: UInt64) {
        guard value > 0 else { return raw("0") }
        var rest = value
        // 20 digits hold every 64-bit number.
        withUnsafeTemporaryAllocation(of: UInt8.self, capacity: 20) { digits in
            var position = 20
            while rest > 0 {
                position -= 1
                digits[position] = UInt8(ascii: "0") + UInt8(rest % 10)
                rest /= 10
            }
            bytes.writeBytes(
                UnsafeRawBufferPointer(rebasing: UnsafeRawBufferPointer(digits)[position...])
            )
        }
    }

    package mutating func integer(_ value: Int64) {
        if value < 0 { raw("-") }
        integer(value.magnitude)
    }

    package mutating func boolean(_ value: Bool) { raw(value ? "true" : "false") }

    /// Writes a JSON number or `null`; NaN and infinities are strings such as `"NaN"`.
    package mutating func number(_ value: Double?) {
        guard let value else { return raw("null") }
        guard value.isFinite else { return self.value(value) }
        bytes.writeString(FloatText.api(value))
    }

    /// Writes a duration as a number of seconds.
    package mutating func seconds(_ duration: Duration) { number(duration / .seconds(1)) }

    /// Writes an array, calling `write` for each element.
    package mutating func list<Element>(
        _ elements: some Sequence<Element>,
        _ write: (inout JSONBuffer, Element) throws -> Void
    ) rethrows {
        raw("[")
        var isFirst = true
        for element in elements {
            if !isFirst { raw(",") }
            isFirst = false
            try write(&self, element)
        }
        raw("]")
    }

    /// Writes an object, calling `write` for each value.
    package mutating func object<Value>(
        _ members: some Sequence<(String, Value)>,
        _ write: (inout JSONBuffer, Value) -> Void
    ) {
        raw("{")
        var isFirst = true
        for (name, value) in members {
            if !isFirst { raw(",") }
            isFirst = false
            string(name)
            raw(":")
            write(&self, value)
        }
        raw("}")
    }

    /// Writes a sample's value as the quoted text that Prometheus sends.
    package mutating func value(_ value: Double) {
        raw(ascii: UInt8(ascii: "\""))
        if value.magnitude < 9_007_199_254_740_992, value == value.rounded(.towardZero),
            value != 0 || value.sign == .plus
        {
            // Fast path: most samples are integers, which need no search for the shortest decimal representation.
            if value < 0 { raw("-") }
            integer(UInt64(value.magnitude))
        } else {
            bytes.writeString(FloatText.api(value))
        }
        raw(ascii: UInt8(ascii: "\""))
    }
}
