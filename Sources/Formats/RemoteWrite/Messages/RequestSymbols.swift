internal import MetricsModel

/// The symbols of a remote-write 2.0 request: strings that are referred to by number.
///
/// The strings are not copied; this type stores only their positions in the body.
struct RequestSymbols {
    /// The position of one string in the body.
    struct Symbol {
        var offset: UInt32
        var size: UInt32

        var range: Range<Int> { Int(offset)..<Int(offset) + Int(size) }

        /// Size of the string as a field of a label: tag, length and content.
        @inline(__always)
        var fieldSize: Int { 1 + Varint.size(of: UInt64(size)) + Int(size) }
    }

    private(set) var symbols: [Symbol] = []

    var count: Int { symbols.count }

    /// The allocated capacity in bytes.
    var capacity: Int { symbols.capacity * MemoryLayout<Symbol>.stride }

    mutating func removeAll() { symbols.removeAll(keepingCapacity: true) }

    /// - Precondition: The range ends below 2³².
    @inline(__always)
    mutating func append(_ range: Range<Int>) {
        symbols.append(Symbol(offset: UInt32(range.lowerBound), size: UInt32(range.count)))
    }

    /// The bytes of a symbol; nil if there is none with this number.
    func text(
        _ number: UInt64,
        in body: UnsafeRawBufferPointer
    ) -> UnsafeRawBufferPointer? {
        guard number < UInt64(symbols.count) else { return nil }
        return UnsafeRawBufferPointer(rebasing: body[symbols[Int(number)].range])
    }

    /// Whether a symbol is `__name__`.
    func isMetricName(_ number: UInt32, in body: UnsafeRawBufferPointer) -> Bool {
        let symbol = symbols[Int(number)]
        guard symbol.size == UInt32(Labels.metricName.utf8.count) else { return false }
        return body[symbol.range].elementsEqual(Labels.metricName.utf8)
    }
}

extension RequestSymbols {
    /// The number of bytes that are copied for a short string, even if the string is shorter.
    ///
    /// Writing a key may therefore overwrite up to this many bytes after its end.
    fileprivate static let slack = 16

    /// Returns the size in bytes of the series key for the labels in `references`.
    ///
    /// - Parameter references: Valid symbol numbers of label names and values, alternating. Their count is even and at
    ///   most 2²⁰.
    @inline(__always)
    func keySize(of references: [UInt32]) -> Int {
        var size = 0
        symbols.withUnsafeBufferPointer { symbols in
            references.withUnsafeBufferPointer { references in
                var index = 0
                while index < references.count {
                    let content =
                        symbols[Int(references[index])].fieldSize
                        + symbols[Int(references[index + 1])].fieldSize
                    size += 1 + Varint.size(of: UInt64(content)) + content
                    index += 2
                }
            }
        }
        return size
    }

    /// Appends the encoded labels to the side buffer, in the order of `references`.
    ///
    /// - Parameter size: The result of ``keySize(of:)``.
    @inline(__always)
    func appendKey(
        of references: [UInt32],
        size: Int,
        in body: UnsafeRawBufferPointer,
        to side: inout SideBuffer
    ) {
        side.append(count: size, slack: Self.slack) {
            writeKey(of: references, in: body, to: $0)
        }
    }

    @inline(__always)
    private func writeKey(
        of references: [UInt32],
        in body: UnsafeRawBufferPointer,
        to target: UnsafeMutableRawBufferPointer
    ) {
        var writer = KeyWriter(target: target, body: body)
        symbols.withUnsafeBufferPointer { symbols in
            references.withUnsafeBufferPointer { references in
                var index = 0
                while index < references.count {
                    let name = symbols[Int(references[index])]
                    let value = symbols[Int(references[index + 1])]
                    writer.begin(0x0a, length: name.fieldSize + value.fieldSize)
                    writer.copy(0x0a, name)
                    writer.copy(0x12, value)
                    index += 2
                }
            }
        }
    }
}

/// Writes the fields of labels.
private struct KeyWriter {
    let target: UnsafeMutableRawBufferPointer
    let body: UnsafeRawBufferPointer
    private var position = 0

    init(target: UnsafeMutableRawBufferPointer, body: UnsafeRawBufferPointer) {
        self.target = target
        self.body = body
    }

    @inline(__always)
    mutating func begin(_ tag: UInt8, length: Int) {
        target[position] = tag
        position += 1
        Varint.write(UInt64(length)) {
            target[position] = $0
            position += 1
        }
    }

    @inline(__always)
    mutating func copy(_ tag: UInt8, _ symbol: RequestSymbols.Symbol) {
        let size = Int(symbol.size)
        let offset = Int(symbol.offset)
        begin(tag, length: size)
        // Most strings are short. For these, one load and one store of 16 bytes are faster than calling `memcpy`.
        if size <= RequestSymbols.slack, offset + RequestSymbols.slack <= body.count {
            target.storeBytes(
                of: body.loadUnaligned(fromByteOffset: offset, as: SIMD16<UInt8>.self),
                toByteOffset: position,
                as: SIMD16<UInt8>.self
            )
        } else if size > 0 {
            UnsafeMutableRawBufferPointer(rebasing: target[position..<position + size])
                .copyMemory(from: UnsafeRawBufferPointer(rebasing: body[symbol.range]))
        }
        position += size
    }
}
