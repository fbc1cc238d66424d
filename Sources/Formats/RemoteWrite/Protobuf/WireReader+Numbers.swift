internal import MetricsModel

/// Reading fields that are numbers, with checks of their wire types.
extension WireReader {
    mutating func varint(
        _ field: UInt32,
        _ type: UInt8
    ) throws(WireError) -> UInt64 {
        try expect(WireType.varint, found: type, field: field)
        return try varint()
    }

    mutating func signedVarint(
        _ field: UInt32,
        _ type: UInt8
    ) throws(WireError) -> Int64 {
        ZigZag.decode(try varint(field, type))
    }

    mutating func double(
        _ field: UInt32,
        _ type: UInt8
    ) throws(WireError) -> Double {
        try expect(WireType.fixed64, found: type, field: field)
        return Double(bitPattern: try fixed64())
    }

    /// Appends the numbers of a field, packed or not.
    mutating func signedVarints(
        _ field: UInt32,
        _ type: UInt8,
        _ out: inout [Int64]
    ) throws(WireError) {
        guard type == WireType.lengthDelimited else {
            out.append(try signedVarint(field, type))
            return
        }
        let outerEnd = end
        end = try lengthDelimitedEnd()
        while !isAtEnd { out.append(ZigZag.decode(try varint())) }
        end = outerEnd
    }

    /// Appends the numbers of a field, packed or not.
    mutating func doubles(
        _ field: UInt32,
        _ type: UInt8,
        _ out: inout [Double]
    ) throws(WireError) {
        guard type == WireType.lengthDelimited else {
            out.append(try double(field, type))
            return
        }
        let outerEnd = end
        end = try lengthDelimitedEnd()
        while !isAtEnd { out.append(Double(bitPattern: try fixed64())) }
        end = outerEnd
    }

    mutating func span(
        _ field: UInt32,
        _ type: UInt8
    ) throws(WireError) -> (offset: Int32, length: UInt32) {
        try expect(WireType.lengthDelimited, found: type, field: field)
        let outerEnd = end
        end = try lengthDelimitedEnd()
        var span: (offset: Int32, length: UInt32) = (0, 0)
        while !isAtEnd {
            let (field, type) = try tag()
            switch field {
            case 1: span.offset = Int32(truncatingIfNeeded: try signedVarint(field, type))
            case 2: span.length = UInt32(truncatingIfNeeded: try varint(field, type))
            default: try skip(type)
            }
        }
        end = outerEnd
        return span
    }
}
