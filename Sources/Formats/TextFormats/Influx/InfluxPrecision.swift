/// The unit of the timestamps in Influx lines.
package enum InfluxPrecision: Sendable {
    /// Seconds, milli-, micro- or nanoseconds, inferred from the magnitude of each timestamp.
    case automatic
    case nanoseconds
    case microseconds
    case milliseconds
    case seconds
    case minutes
    case hours

    /// One accepted spelling of each precision, for error messages.
    package static let spellings = "ns, us, ms, s, m, h and auto"

    /// Reads the parameter `precision` of InfluxDB 1, 2 or 3; nil if the value is unknown.
    package init?(parameter: String) {
        switch parameter.lowercased() {
        case "", "auto", "rfc3339": self = .automatic
        case "n", "ns", "nanosecond", "nanoseconds": self = .nanoseconds
        case "u", "us", "µ", "µs", "μ", "μs", "microsecond", "microseconds": self = .microseconds
        case "ms", "millisecond", "milliseconds": self = .milliseconds
        case "s", "second", "seconds": self = .seconds
        case "m": self = .minutes
        case "h": self = .hours
        default: return nil
        }
    }

    /// Reads a timestamp and converts it to milliseconds; throws if its magnitude shows that its unit is not this
    /// precision.
    func takeTimestamp(_ cursor: inout TextCursor) throws(LineFault) -> Int64 {
        let start = cursor
        guard let number = cursor.takeInteger(), cursor.isAtBreak else {
            throw start.fault("the timestamp is not a whole number of 64 bits")
        }
        let time = milliseconds(number)
        if let time, TimeUnit.century.contains(time) { return time }
        switch TimeUnit(evidentFrom: number) {
        case .seconds: throw start.fault("the timestamp is in seconds; send precision=s")
        case .milliseconds: throw start.fault("the timestamp is in milliseconds; send precision=ms")
        case .microseconds: throw start.fault("the timestamp is in microseconds; send precision=us")
        case .nanoseconds: throw start.fault("the timestamp is in nanoseconds; send precision=ns")
        case nil:
            guard let time else { throw start.fault("the timestamp is too large") }
            return time
        }
    }

    private func milliseconds(_ number: Int64) -> Int64? {
        switch self {
        case .automatic: TimeUnit(sizeOf: number).milliseconds(number)
        case .nanoseconds: TimeUnit.nanoseconds.milliseconds(number)
        case .microseconds: TimeUnit.microseconds.milliseconds(number)
        case .milliseconds: number
        case .seconds: TimeUnit.seconds.milliseconds(number)
        case .minutes: number.multiplied(by: 60_000)
        case .hours: number.multiplied(by: 3_600_000)
        }
    }
}
