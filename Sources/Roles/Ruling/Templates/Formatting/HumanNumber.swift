/// Formats numbers with four significant digits and a unit prefix, such as `12.35M`.
enum HumanNumber {
    /// Formats a number with prefixes for powers of 1000.
    static func decimal(_ value: Double) -> String {
        guard value.isFinite, value != 0 else { return FloatFormat.significant(value) }
        return value.magnitude < 1 ? small(value) : large(value, base: 1000, "kMGTPEZY")
    }

    /// Formats a number with prefixes for powers of 1024, such as `ki`.
    static func binary(_ value: Double) -> String {
        guard value.isFinite, value.magnitude > 1 else { return FloatFormat.significant(value) }
        return large(value, base: 1024, "kMGTPEZY", suffix: "i")
    }

    /// Formats a number with prefixes for thousandths, millionths and so on.
    static func small(_ value: Double) -> String {
        var value = value
        var prefix = ""
        for next in "munpfazy" where value.magnitude < 1 {
            prefix = String(next)
            value *= 1000
        }
        return FloatFormat.significant(value) + prefix
    }

    private static func large(
        _ value: Double,
        base: Double,
        _ prefixes: String,
        suffix: String = ""
    ) -> String {
        var value = value
        var prefix = ""
        for next in prefixes where value.magnitude >= base {
            prefix = String(next) + suffix
            value /= base
        }
        return FloatFormat.significant(value) + prefix
    }
}
