internal import MetricsModel

/// A value that queriers of the same build exchange; the encoding uses the in-memory layout and has no version.
package protocol PartCodable {
    func write(to writer: inout PartWriter)

    init(from reader: inout PartReader) throws(PartError)
}

/// The error for bytes that cannot be decoded as a ``PartCodable`` value.
package enum PartError: ByteReadingError, Equatable {
    case truncated(offset: Int, needed: Int, available: Int)
    case varintTooLong(offset: Int)
    case invalid(String)
}

extension PartCodable {
    package func encoded() -> [UInt8] { PartWriter.bytes(write) }

    package init(decoding bytes: [UInt8]) throws(PartError) {
        self = try PartReader.read(bytes) { reader throws(PartError) in try reader.value() }
    }
}

/// Appends the fields of a ``PartCodable`` value.
package struct PartWriter {
    private var bytes: [UInt8] = []

    /// The bytes that the body writes.
    static func bytes(_ body: (inout PartWriter) -> Void) -> [UInt8] {
        var writer = PartWriter()
        body(&writer)
        return writer.bytes
    }

    package mutating func value(_ value: some PartCodable) { value.write(to: &self) }

    package mutating func number(_ number: some PartNumber) {
        withUnsafeBytes(of: number) { bytes.append(contentsOf: $0) }
    }

    package mutating func numbers(_ numbers: [some PartNumber]) {
        number(numbers.count)
        numbers.withUnsafeBytes { bytes.append(contentsOf: $0) }
    }
}

/// Reads what a ``PartWriter`` has written; it must not outlive its bytes.
package struct PartReader {
    private var bytes: ByteReader<PartError>

    /// Calls `body` with a reader of `bytes`, and throws if the body leaves any of them unread.
    static func read<Value>(
        _ bytes: [UInt8],
        _ body: (inout PartReader) throws(PartError) -> Value
    ) throws(PartError) -> Value {
        try bytes.withUnsafeBufferPointer { bytes throws(PartError) in
            var reader = PartReader(bytes: ByteReader(UnsafeRawBufferPointer(bytes)))
            let value = try body(&reader)
            guard reader.bytes.remaining == 0 else { throw .invalid("size") }
            return value
        }
    }

    package mutating func value<Value: PartCodable>() throws(PartError) -> Value {
        try Value(from: &self)
    }

    package mutating func number<Number: PartNumber>() throws(PartError) -> Number {
        try bytes.take(MemoryLayout<Number>.size).loadUnaligned(as: Number.self)
    }

    package mutating func numbers<Number: PartNumber>() throws(PartError) -> [Number] {
        let size = MemoryLayout<Number>.stride
        let source = try bytes.take(try count(ofAtLeast: size) * size)
        return [Number](unsafeUninitializedCapacity: source.count / size) { target, count in
            UnsafeMutableRawBufferPointer(target).copyMemory(from: source)
            count = source.count / size
        }
    }

    /// Reads an array of numbers, and checks that it has `count` elements.
    mutating func numbers<Number: PartNumber>(count: Int) throws(PartError) -> [Number] {
        let numbers: [Number] = try numbers()
        guard numbers.count == count else { throw .invalid("count") }
        return numbers
    }

    /// Reads an item count, and checks that so many items of at least `size` bytes each fit into the remaining bytes.
    fileprivate mutating func count(ofAtLeast size: Int) throws(PartError) -> Int {
        let count: Int = try number()
        guard 0...bytes.remaining / size ~= count else { throw .invalid("count") }
        return count
    }
}

/// A type for which every bit pattern is a valid value.
package protocol PartNumber: BitwiseCopyable {}

extension UInt8: PartNumber {}
extension Int8: PartNumber {}
extension UInt32: PartNumber {}
extension Int32: PartNumber {}
extension Int64: PartNumber {}
extension Int: PartNumber {}
extension Double: PartNumber {}
extension KahanSum: PartNumber {}

extension Bool: PartCodable {
    package func write(to writer: inout PartWriter) { writer.number(UInt8(self ? 1 : 0)) }

    package init(from reader: inout PartReader) throws(PartError) {
        self = try reader.number() as UInt8 != 0
    }
}

extension String: PartCodable {
    package func write(to writer: inout PartWriter) { writer.numbers([UInt8](utf8)) }

    package init(from reader: inout PartReader) throws(PartError) {
        self.init(decoding: try reader.numbers() as [UInt8], as: UTF8.self)
    }
}

extension Optional: PartCodable where Wrapped: PartCodable {
    package func write(to writer: inout PartWriter) {
        writer.value(self != nil)
        self?.write(to: &writer)
    }

    package init(from reader: inout PartReader) throws(PartError) {
        self = try reader.value() as Bool ? .some(try Wrapped(from: &reader)) : .none
    }
}

extension Array: PartCodable where Element: PartCodable {
    package func write(to writer: inout PartWriter) {
        writer.number(count)
        for element in self { element.write(to: &writer) }
    }

    package init(from reader: inout PartReader) throws(PartError) {
        self = []
        for _ in 0..<(try reader.count(ofAtLeast: 1)) { append(try reader.value()) }
    }
}
