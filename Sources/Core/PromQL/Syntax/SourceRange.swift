/// A half-open range of byte positions in the text of a query.
///
/// `start` is the position of the first byte, `end` that after the last one. All selectors of a query have
/// different ranges, so a range also identifies a selector.
public struct SourceRange: Hashable, Sendable {
    public var start: Int
    public var end: Int

    public init(start: Int, end: Int) {
        self.start = start
        self.end = end
    }
}
