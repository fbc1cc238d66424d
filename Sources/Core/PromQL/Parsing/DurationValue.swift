/// Converts the durations and timestamps in a query from seconds to milliseconds.
enum DurationValue {
    /// Converts a literal duration to milliseconds by rounding to nanoseconds and then truncating.
    ///
    /// If the value is NaN or its number of nanoseconds does not fit into an `Int64`, the result is the most negative
    /// duration, `Int64.min / 1_000_000`.
    static func milliseconds(_ seconds: Double) -> Int64 {
        guard let nanoseconds = Int64(exactly: (seconds * 1e9).rounded(.toNearestOrAwayFromZero))
        else { return Int64.min / 1_000_000 }
        return nanoseconds / 1_000_000
    }

    /// Whether a duration in seconds fits 64-bit nanoseconds; NaN counts as fitting.
    static func isInRange(_ seconds: Double) -> Bool {
        !(seconds > maximumSeconds || seconds < -maximumSeconds)
    }

    /// The time in milliseconds, rounded; nil if it is not safely representable.
    ///
    /// The magnitude is limited to 2^62, so that offsets and ranges can be added without overflow.
    static func timestamp(seconds: Double) -> Int64? {
        let milliseconds = (seconds * 1000).rounded(.toNearestOrAwayFromZero)
        guard milliseconds.magnitude <= 0x1p62 else { return nil }
        return Int64(exactly: milliseconds)
    }

    static let maximumSeconds = 0x1p63 / 1e9
}
