/// How the samples around the edges of a window are used.
public enum WindowEdges: Hashable, Sendable {
    /// Only samples inside of the window are used.
    case plain
    /// The last sample at or before the start of the window replaces the value there.
    case anchored
    /// The values at both edges are interpolated between the samples around them.
    case smoothed
}
