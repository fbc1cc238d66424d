/// The civil date and time (UTC, proleptic Gregorian calendar) of a number of seconds.
package struct CalendarDate {
    /// 2000-01-01 in milliseconds since the Unix epoch, the earliest plausible time of a sample.
    ///
    /// An earlier timestamp usually means that the client sent seconds instead of milliseconds, or did not set the
    /// timestamp.
    package static let year2000: Int64 = 946_684_800_000

    package let year: Int64
    /// The month, starting at 1.
    package let month: Int64
    /// The day of the month, starting at 1.
    package let day: Int64
    /// The day of the year, starting at 1.
    package let dayOfYear: Int64
    /// Sunday is 0.
    package let dayOfWeek: Int64
    package let hour: Int64
    package let minute: Int64
    package let second: Int64

    /// Creates the date from seconds since the Unix epoch.
    ///
    /// The calculation counts days from 0000-03-01 and splits them into eras of 400 years, which all have 146 097 days.
    /// It treats March as the first month, so that a leap day is the last day of its year.
    package init(seconds: Int64) {
        let days = seconds.flooredDivision(by: 86_400)
        let secondOfDay = (seconds % 86_400 + 86_400) % 86_400
        hour = secondOfDay / 3600
        minute = secondOfDay / 60 % 60
        second = secondOfDay % 60
        dayOfWeek = (days % 7 + 11) % 7
        let shifted = days + 719_468
        let era = shifted.flooredDivision(by: 146_097)
        let dayOfEra = shifted - era * 146_097
        let yearOfEra =
            (dayOfEra - dayOfEra / 1460 + dayOfEra / 36_524 - dayOfEra / 146_096) / 365
        let dayFromMarch = dayOfEra - (365 * yearOfEra + yearOfEra / 4 - yearOfEra / 100)
        let monthFromMarch = (5 * dayFromMarch + 2) / 153
        day = dayFromMarch - (153 * monthFromMarch + 2) / 5 + 1
        month = monthFromMarch < 10 ? monthFromMarch + 3 : monthFromMarch - 9
        year = yearOfEra + era * 400 + (month <= 2 ? 1 : 0)
        let leapDay: Int64 = Self.isLeap(year) ? 1 : 0
        // Counted from 0, March 1st is day 59 of the year, or day 60 in a leap year.
        dayOfYear = month <= 2 ? dayFromMarch - 306 + 1 : dayFromMarch + 59 + leapDay + 1
    }

    /// Creates the date from Unix seconds as a float, truncated towards zero; an out-of-range value gives an arbitrary
    /// date.
    package init(_ seconds: Double) {
        self.init(seconds: Int64(exactly: seconds.rounded(.towardZero)) ?? 0)
    }

    package var daysInMonth: Int64 { Self.days(inMonth: month, of: year) }

    package static func days(inMonth month: Int64, of year: Int64) -> Int64 {
        switch month {
        case 2: isLeap(year) ? 29 : 28
        case 4, 6, 9, 11: 30
        default: 31
        }
    }

    /// Days from 1970-01-01 to a date, the reverse of ``init(seconds:)``.
    package static func daysSinceEpoch(year: Int64, month: Int64, day: Int64) -> Int64 {
        let yearFromMarch = month <= 2 ? year - 1 : year
        let era = yearFromMarch.flooredDivision(by: 400)
        let yearOfEra = yearFromMarch - era * 400
        let dayFromMarch = (153 * (month + (month > 2 ? -3 : 9)) + 2) / 5 + day - 1
        let dayOfEra = yearOfEra * 365 + yearOfEra / 4 - yearOfEra / 100 + dayFromMarch
        return era * 146_097 + dayOfEra - 719_468
    }

    /// RFC 3339 to the second: `2026-01-31T23:59:59Z`.
    package static func text(milliseconds: Int64) -> String {
        let date = CalendarDate(seconds: milliseconds.flooredDivision(by: 1000))
        func padded(_ value: Int64, _ width: Int) -> String {
            let text = String(value)
            return String(repeating: "0", count: max(0, width - text.count)) + text
        }
        return padded(date.year, 4) + "-" + padded(date.month, 2) + "-" + padded(date.day, 2)
            + "T" + padded(date.hour, 2) + ":" + padded(date.minute, 2) + ":"
            + padded(date.second, 2) + "Z"
    }

    private static func isLeap(_ year: Int64) -> Bool {
        year % 4 == 0 && (year % 100 != 0 || year % 400 == 0)
    }
}
