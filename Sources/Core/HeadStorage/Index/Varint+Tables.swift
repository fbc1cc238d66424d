internal import MetricsModel

/// Writes and reads varints of 32-bit numbers, which the tables of the label index hold.
extension Varint {
    static var maximumSizeOf32Bits: Int { 5 }

    /// Writes a number and returns its size.
    ///
    /// - Parameter target: Room for ``maximumSizeOf32Bits`` bytes.
    @inline(__always)
    static func write(_ number: UInt32, to target: UnsafeMutablePointer<UInt8>) -> Int {
        var size = 0
        write(UInt64(number)) {
            target[size] = $0
            size &+= 1
        }
        return size
    }

    /// Reads a number that ``write(_:to:)`` wrote, and advances the pointer past it.
    @inline(__always)
    static func read(_ position: inout UnsafePointer<UInt8>) -> UInt32 {
        let number = readUnchecked {
            defer { position += 1 }
            return position.pointee
        }
        return UInt32(truncatingIfNeeded: number)
    }
}
