/// Parses durations in PromQL syntax outside of queries, such as in request parameters.
public enum DurationLiteral {
    /// Parses a text such as `1h30m` into milliseconds; nil if it is not a valid duration.
    public static func milliseconds(_ text: String) -> Int64? {
        guard !text.isEmpty, let nanoseconds = try? DurationText.nanoseconds(text) else {
            return nil
        }
        return nanoseconds / 1_000_000
    }
}
