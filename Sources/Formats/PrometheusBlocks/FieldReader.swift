internal import MetricsModel

/// Reads the fields of Prometheus' files.
typealias FieldReader = ByteReader<PrometheusFormatError>

extension ByteReader<PrometheusFormatError> {
    /// Reads a fixed-width big-endian integer.
    @inline(__always)
    mutating func bigEndian<Number: FixedWidthInteger & BitwiseCopyable>(
        _: Number.Type
    ) throws(PrometheusFormatError) -> Number {
        Number(bigEndian: try take(MemoryLayout<Number>.size).loadUnaligned(as: Number.self))
    }

    mutating func double() throws(PrometheusFormatError) -> Double {
        Double(bitPattern: try bigEndian(UInt64.self))
    }

    /// Reads the element count of a list.
    ///
    /// A count above the number of remaining bytes is refused, so that the caller can safely allocate the list.
    mutating func count(of elements: StaticString) throws(PrometheusFormatError) -> Int {
        let count = try varint()
        guard count <= UInt64(remaining) else {
            throw failure("\(count) \(elements) cannot be in the \(remaining) bytes that are left")
        }
        return Int(count)
    }

    /// Reads a length-prefixed string without copying it.
    mutating func text() throws(PrometheusFormatError) -> UnsafeBufferPointer<UInt8> {
        try take(try count(of: "bytes")).assumingMemoryBound(to: UInt8.self)
    }

    func failure(_ reason: String) -> PrometheusFormatError {
        PrometheusFormatError(reason, offset: offset)
    }
}
