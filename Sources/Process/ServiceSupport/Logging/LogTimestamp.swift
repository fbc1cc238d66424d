import Glibc
internal import PromQL

/// Times in log lines.
public enum LogTimestamp {
    /// The time of the system's clock in milliseconds since the Unix epoch.
    @Sendable
    public static func now() -> Int64 {
        var time = timespec()
        clock_gettime(CLOCK_REALTIME, &time)
        return Int64(time.tv_sec) * 1000 + Int64(time.tv_nsec) / 1_000_000
    }

    /// RFC 3339 with milliseconds in UTC: `2026-01-02T03:04:05.678Z`.
    public static func text(milliseconds: Int64) -> String {
        let fraction = "\((milliseconds % 1000 + 1000) % 1000)"
        return CalendarDate.text(milliseconds: milliseconds).dropLast() + "."
            + String(repeating: "0", count: 3 - fraction.count) + fraction + "Z"
    }
}
