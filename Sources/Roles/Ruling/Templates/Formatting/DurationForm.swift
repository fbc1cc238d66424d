internal import MetricsModel

/// Formats durations.
enum DurationForm {
    /// Formats seconds like `humanizeDuration`: `1d 2h 3m 4s`, `12.35s` or `12.3ms`.
    static func humanized(_ seconds: Double) -> String {
        guard seconds.isFinite, seconds != 0 else {
            return FloatFormat.significant(seconds) + (seconds.isFinite ? "s" : "")
        }
        let magnitude = seconds.magnitude
        guard magnitude >= 1 else { return HumanNumber.small(seconds) + "s" }
        let sign = seconds < 0 ? "-" : ""
        // Clamp values beyond the range of `Int64`, because they cannot be split into days, hours and minutes.
        let whole = Int64(exactly: magnitude.rounded(.towardZero)) ?? .max
        let (days, hours) = (whole / 86_400, whole / 3600 % 24)
        let (minutes, rest) = (whole / 60 % 60, whole % 60)
        if days > 0 { return "\(sign)\(days)d \(hours)h \(minutes)m \(rest)s" }
        if hours > 0 { return "\(sign)\(hours)h \(minutes)m \(rest)s" }
        if minutes > 0 { return "\(sign)\(minutes)m \(rest)s" }
        return sign + FloatFormat.significant(magnitude) + "s"
    }

    /// Formats a duration as Go does: `1m30.5s`, `2h0m0s` or `1.5ms`.
    static func text(nanoseconds: Int64) -> String {
        guard nanoseconds != 0 else { return "0s" }
        let sign = nanoseconds < 0 ? "-" : ""
        let magnitude = nanoseconds.magnitude
        for (limit, unit) in [(UInt64(1000), "ns"), (1_000_000, "µs"), (1_000_000_000, "ms")]
        where magnitude < limit {
            return sign + decimal(magnitude, per: limit / 1000) + unit
        }
        let (minutes, rest) = magnitude.quotientAndRemainder(dividingBy: 60_000_000_000)
        let seconds = decimal(rest, per: 1_000_000_000) + "s"
        if minutes >= 60 { return "\(sign)\(minutes / 60)h\(minutes % 60)m\(seconds)" }
        return minutes > 0 ? "\(sign)\(minutes)m\(seconds)" : sign + seconds
    }

    /// Formats `value / unit` without trailing zeros; `unit` is a power of ten.
    private static func decimal(_ value: UInt64, per unit: UInt64) -> String {
        let (whole, rest) = value.quotientAndRemainder(dividingBy: unit)
        guard rest > 0 else { return String(whole) }
        var fraction = String(String(unit + rest).dropFirst())
        while fraction.hasSuffix("0") { fraction.removeLast() }
        return "\(whole).\(fraction)"
    }
}
