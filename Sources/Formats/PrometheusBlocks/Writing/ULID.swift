/// The name of a block: 48 bits of time and 80 random ones, in Crockford's base 32.
package struct ULID: Sendable, Hashable, CustomStringConvertible {
    package let description: String

    /// - Parameter time: Milliseconds since the Unix epoch.
    package init(time: Int64, using random: inout some RandomNumberGenerator) {
        let digits = Array("0123456789ABCDEFGHJKMNPQRSTVWXYZ".utf8)
        let bits = UInt64(truncatingIfNeeded: time) & (1 << 48 - 1)
        let timePart = (0..<10).reversed().map { digits[Int(bits >> (5 * $0) & 31)] }
        let randomPart = (0..<16).map { _ in digits[Int(random.next() >> 59)] }
        description = String(decoding: timePart + randomPart, as: UTF8.self)
    }
}
