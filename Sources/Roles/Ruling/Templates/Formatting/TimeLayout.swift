internal import MetricsModel
internal import PromQL

/// Formats times according to Go's layouts.
///
/// A layout shows how the reference time `2006-01-02 15:04:05` would look in the wanted format.
enum TimeLayout {
    static let months = [
        "January", "February", "March", "April", "May", "June", "July", "August", "September",
        "October", "November", "December",
    ]
    static let weekdays = [
        "Sunday", "Monday", "Tuesday", "Wednesday", "Thursday", "Friday", "Saturday",
    ]

    /// The number of bytes that are charged to the template's budget for each byte of a layout.
    ///
    /// The number is more than 1 because formatting compares each position of the layout with all entries of `parts`.
    static let costOfByte = 8

    /// Formats a time like `2015-06-23 13:19:44.128 +0000 UTC`, without trailing zeros in the fraction.
    static func standardText(_ time: Int64) -> String {
        var fraction = milliseconds(of: time)
        while fraction.hasSuffix("0") { fraction.removeLast() }
        return text(time, "2006-01-02 15:04:05") + (fraction.isEmpty ? "" : "." + fraction)
            + " +0000 UTC"
    }

    /// - Parameter time: Milliseconds since the Unix epoch; shown in UTC.
    static func text(_ time: Int64, _ layout: String) -> String {
        let date = CalendarDate(seconds: time.flooredSeconds)
        var result: [UInt8] = []
        var rest = Array(layout.utf8)[...]
        while !rest.isEmpty {
            if let (part, make) = parts.first(where: { rest.starts(with: $0.0.utf8) }) {
                result += make(date).utf8
                rest = rest.dropFirst(part.utf8.count)
            } else if rest.starts(with: ".000".utf8) {
                result += ("." + milliseconds(of: time)).utf8
                rest = rest.dropFirst(4)
            } else {
                result.append(rest.removeFirst())
            }
        }
        return String(decoding: result, as: UTF8.self)
    }

    /// The placeholders of a layout, ordered so that a longer placeholder such as `January` is tried before its prefix
    /// `Jan`.
    private static let parts: [(String, @Sendable (CalendarDate) -> String)] = [
        ("2006", { padded($0.year, 4) }), ("January", { months[Int($0.month) - 1] }),
        ("Jan", { String(months[Int($0.month) - 1].prefix(3)) }),
        ("Monday", { weekdays[Int($0.dayOfWeek)] }),
        ("Mon", { String(weekdays[Int($0.dayOfWeek)].prefix(3)) }),
        ("MST", { _ in "UTC" }), ("Z07:00", { _ in "Z" }), ("-0700", { _ in "+0000" }),
        ("-07:00", { _ in "+00:00" }), ("01", { padded($0.month, 2) }),
        ("02", { padded($0.day, 2) }), ("03", { padded(hour12($0), 2) }),
        ("04", { padded($0.minute, 2) }), ("05", { padded($0.second, 2) }),
        ("06", { padded($0.year % 100, 2) }), ("15", { padded($0.hour, 2) }),
        ("PM", { $0.hour < 12 ? "AM" : "PM" }), ("pm", { $0.hour < 12 ? "am" : "pm" }),
        ("_2", { $0.day < 10 ? " \($0.day)" : "\($0.day)" }), ("1", { "\($0.month)" }),
        ("2", { "\($0.day)" }), ("3", { "\(hour12($0))" }), ("4", { "\($0.minute)" }),
        ("5", { "\($0.second)" }),
    ]

    private static func milliseconds(of time: Int64) -> String {
        padded((time % 1000 + 1000) % 1000, 3)
    }

    private static func hour12(_ date: CalendarDate) -> Int64 { (date.hour + 11) % 12 + 1 }

    private static func padded(_ value: Int64, _ width: Int) -> String {
        let text = String(value)
        return String(repeating: "0", count: max(0, width - text.count)) + text
    }
}

extension Int64 {
    /// This time in milliseconds, converted to whole seconds and rounded down.
    var flooredSeconds: Int64 { self / 1000 - (self % 1000 < 0 ? 1 : 0) }
}
