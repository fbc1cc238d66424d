package import MetricsModel

/// The group of a series and the age of its newest sample in a time range, for counting series.
package struct CountedRow: Sendable {
    /// The ``group`` of a series whose newest sample is a staleness marker.
    package static let stale = UInt32.max

    package var fingerprint: Fingerprint
    /// The number of the series' group, or ``stale``.
    package var group: UInt32
    /// The sample's age in milliseconds, or an encoded upper bound of the age.
    ///
    /// A negative value means that only an upper bound is known; the value is then the bitwise complement of that
    /// bound.
    private var age: Int32

    /// - Parameter age: Milliseconds from the sample to the last time of the range; not negative.
    package init(_ fingerprint: Fingerprint, group: UInt32, age: Int32, isExact: Bool = true) {
        self.fingerprint = fingerprint
        self.group = group
        self.age = isExact ? age : ~age
    }

    /// The possible ages of the sample, in milliseconds before the last time of the range.
    package var ages: ClosedRange<Int32> { age < 0 ? 0...(~age) : age...age }
}
