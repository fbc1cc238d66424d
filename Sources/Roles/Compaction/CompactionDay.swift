public import MetricsModel

/// One UTC day of one tenant.
///
/// A lease covers all merges of a day.
public struct CompactionDay: Sendable, Hashable {
    public var tenant: TenantID
    /// The number of days since 1970-01-01; negative for earlier days.
    public var number: Int64

    static let milliseconds: Int64 = 86_400_000

    /// - Parameter time: A time within the day, in milliseconds.
    public init(tenant: TenantID, containing time: Int64) {
        self.tenant = tenant
        let rest = time % Self.milliseconds
        number = time / Self.milliseconds - (rest < 0 ? 1 : 0)
    }

    /// The start and the end of the day, in milliseconds since the Unix epoch, clamped to the range of `Int64`.
    public var range: TimeRange {
        let start = number.multipliedReportingOverflow(by: Self.milliseconds)
        let end = (number + 1).multipliedReportingOverflow(by: Self.milliseconds)
        return TimeRange(
            start: start.overflow ? .min : start.partialValue,
            end: end.overflow ? .max : end.partialValue
        )
    }

    /// Interleaves the days of tenants, so that a large tenant does not hold up the others.
    ///
    /// The sort key of a day is the total size of that day and of the same tenant's days that are processed before it.
    ///
    /// - Parameter days: The days in reverse processing order, which is also the order of the result.
    static func interleaved(_ days: [Self], sizes: [Self: Int]) -> [Self] {
        var merged: [TenantID: Int] = [:]
        let ends = days.reversed().map { day in
            merged[day.tenant, default: 0] += sizes[day, default: 0]
            return (day: day, size: merged[day.tenant, default: 0])
        }
        return ends.sorted { $0.size < $1.size }.reversed().map(\.day)
    }

    package var leaseName: String { "compaction/\(number)" }
}
