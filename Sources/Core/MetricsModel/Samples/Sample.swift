/// One value of a series at one time.
public struct Sample: Sendable, Equatable {
    /// Milliseconds since the Unix epoch.
    public var timestamp: Int64
    public var value: Double

    public init(timestamp: Int64, value: Double) {
        self.timestamp = timestamp
        self.value = value
    }

    /// Compares the bits of the values, so that staleness markers and different kinds of NaN are different.
    public static func == (left: Sample, right: Sample) -> Bool {
        left.timestamp == right.timestamp && left.value.bitPattern == right.value.bitPattern
    }
}

/// The value that marks the end of a series.
///
/// A signalling NaN with payload 2, as in Prometheus; an ordinary NaN is `0x7ff8000000000001`.
public enum StaleMarker {
    public static let bits: UInt64 = 0x7ff0_0000_0000_0002

    /// The marker as a float.
    ///
    /// Its bits survive copies, but not arithmetic.
    public static var value: Double { Double(bitPattern: bits) }

    @inlinable
    public static func isMarker(_ value: Double) -> Bool {
        value.bitPattern == 0x7ff0_0000_0000_0002
    }
}
