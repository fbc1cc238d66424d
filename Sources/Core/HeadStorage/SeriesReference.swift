/// The number of a series in one head.
///
/// It is valid until the series leaves memory or the head is compacted; then another series may get the number.
public struct SeriesReference: Sendable, Hashable {
    public var number: UInt32

    public init(number: UInt32) { self.number = number }
}
