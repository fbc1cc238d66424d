internal import ClusterInterface
internal import MetricsModel

/// Why the timestamp of a sample or exemplar is not accepted.
struct TimestampFault {
    private let timestamp: Int64
    private let accepted: ClosedRange<Int64>

    /// - Parameters:
    ///   - timestamp: The refused timestamp in milliseconds since the Unix epoch, which is outside of `accepted`.
    ///   - accepted: The result of ``TenantLimits/acceptedTimestamps(now:)``.
    init(_ timestamp: Int64, accepted: ClosedRange<Int64>) {
        self.timestamp = timestamp
        self.accepted = accepted
    }

    var reason: DiscardReason {
        timestamp > accepted.upperBound ? .tooFarInFuture : .tooOldByAge
    }

    /// The discard reason to use if the timestamp is that of an exemplar.
    var exemplarReason: DiscardReason {
        switch reason {
        case .tooFarInFuture: .exemplarTooFarInFuture
        default: isBefore2000 ? .exemplarTimestampInvalid : .exemplarTooOld
        }
    }

    /// Describes the error and its probable cause.
    func description(with limits: TenantLimits) -> String {
        let fault =
            switch reason {
            case .tooFarInFuture:
                "is more than "
                    + ShortText.duration(milliseconds: limits.creationGracePeriodMilliseconds)
                    + " in the future (limits.creationGracePeriod)"
            case _ where isBefore2000: "is before the year 2000"
            default:
                "is more than " + ShortText.duration(milliseconds: limits.maxSampleAgeMilliseconds)
                    + " old (limits.maxSampleAge)"
            }
        return "timestamp \(timestamp) \(fault)\(guess)"
    }

    private var isBefore2000: Bool { timestamp < CalendarDate.year2000 }

    /// The probable cause, if the timestamp is plausible in another unit or was not set.
    private var guess: String {
        let plausible = CalendarDate.year2000...max(CalendarDate.year2000, accepted.upperBound)
        let (asSeconds, isTooLarge) = timestamp.multipliedReportingOverflow(by: 1000)
        let unit: String? =
            if !isTooLarge, plausible.contains(asSeconds) {
                "seconds"
            } else if plausible.contains(timestamp / 1000) {
                "microseconds"
            } else if plausible.contains(timestamp / 1_000_000) {
                "nanoseconds"
            } else {
                nil
            }
        if let unit { return ": it is probably in \(unit), and has to be in milliseconds" }
        return timestamp <= 0 ? ": it was probably not set" : ""
    }
}
