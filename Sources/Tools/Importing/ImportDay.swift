internal import ClusterInterface
internal import MetricsModel

/// One day of a source, with the target tenant and the time range to import.
struct ImportDay {
    let source: SourceDay
    let tenant: TenantID
    let limits: TenantLimits
    /// The part of the day that lies in the time range that the user asked for.
    let wanted: TimeRange
    /// The times that are within the tenant's retention and not too far in the future.
    let allowed: TimeRange

    /// The beginning of the year 1.
    ///
    /// No tenant keeps earlier samples.
    private static let earliestTime: Int64 = -62_135_596_800_000

    /// - Parameter now: The current time in milliseconds since the Unix epoch.
    init(_ source: SourceDay, of tenant: TenantID, _ settings: ImportSettings, now: Int64) {
        let limits = settings.limits.limits(for: tenant)
        self.source = source
        self.tenant = tenant
        self.limits = limits
        wanted = source.range.clamped(to: settings.range)
        let retention = Retention(policy: { _ in limits.retentionPolicy }, now: { now })
        let grace = min(limits.creationGracePeriodMilliseconds, .max / 2)
        allowed = TimeRange(
            start: max(Self.earliestTime, retention.oldestTime(of: tenant) ?? .min),
            end: now + grace + 1
        )
    }

    var number: Int64 { source.number }

    /// The weight of the day in the overall progress, relative to the other days; greater than 0.
    var work: Double { Double(max(1, source.work)) }

    /// The time range whose samples are imported: the part of `wanted` that is within `allowed`.
    var taken: TimeRange { wanted.clamped(to: allowed) }

    var expired: TimeRange { wanted.clamped(to: TimeRange(start: .min, end: allowed.start)) }

    var future: TimeRange { wanted.clamped(to: TimeRange(start: allowed.end, end: .max)) }
}

extension TimeRange {
    fileprivate func clamped(to other: TimeRange) -> TimeRange {
        TimeRange(start: max(start, other.start), end: min(end, other.end))
    }
}
