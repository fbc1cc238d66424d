internal import MetricsModel

/// The unit of a Unix timestamp, which can be inferred from its magnitude.
enum TimeUnit {
    case seconds
    case milliseconds
    case microseconds
    case nanoseconds

    /// Infers the unit from the magnitude: the coarsest unit that gives a time before the year 5138.
    init(sizeOf number: Int64) {
        self =
            switch number.magnitude {
            case ..<100_000_000_000: .seconds
            case ..<100_000_000_000_000: .milliseconds
            case ..<100_000_000_000_000_000: .microseconds
            default: .nanoseconds
            }
    }

    /// Infers the unit that makes the number a time in the years 2000 to 2099; nil if no unit does.
    init?(evidentFrom number: Int64) {
        self.init(sizeOf: number)
        guard let time = milliseconds(number), Self.century.contains(time) else { return nil }
    }

    /// The years 2000 to 2099, in milliseconds.
    static var century: Range<Int64> { CalendarDate.year2000..<4_102_444_800_000 }

    /// Converts a timestamp in this unit to whole milliseconds, truncating; nil on overflow.
    func milliseconds(_ number: Int64) -> Int64? {
        switch self {
        case .seconds: number.multiplied(by: 1000)
        case .milliseconds: number
        case .microseconds: number / 1000
        case .nanoseconds: number / 1_000_000
        }
    }
}

extension Int64 {
    /// The product; nil if it does not fit.
    func multiplied(by factor: Int64) -> Int64? {
        let (product, overflow) = multipliedReportingOverflow(by: factor)
        return overflow ? nil : product
    }
}
