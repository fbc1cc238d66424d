/// Which float values a reader of samples needs.
public enum NeededValues: Sendable, Hashable {
    case all
    /// The reader only needs to know whether each value is a staleness marker, as is the case for `count`.
    ///
    /// Every value that is not a marker may be returned as 0.
    case markers
}
