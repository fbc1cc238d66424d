/// How the samples around the edges of a window are used.
public enum WindowEdges: Hashable, Sendable {
    /// Only samples inside of the window are used.
    case plain
    /// The last sample at or before the start of the window is used as the value at the start.
    case anchored
    /// The values at both edges are interpolated between the samples around them.
    case smoothed
}
