/// Which float values a reader of samples needs.
public enum NeededValues: Sendable, Hashable {
    case all
    /// Only whether each value is a staleness marker, which is all that `count` needs.
    ///
    /// Any other value may be returned as 0.
    case markers
}
