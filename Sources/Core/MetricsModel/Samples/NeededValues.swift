/// The float values that a reader needs.
public enum NeededValues: Sendable, Hashable {
    case all
    /// Only the staleness markers, as for `count`.
    ///
    /// Any other value may be returned as 0.
    case markers
}
