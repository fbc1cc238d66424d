import ClusterInterface
import MetricsModel

/// Catalog rows by tenant, all of the same version of the file.
struct CatalogRows {
    /// The maximum number of cached rows, each of about 200 bytes.
    static let maximumCount = 1 << 16

    private var version: Int64?
    private var tenants: [TenantID: Covered] = [:]
    private var count = 0

    /// All rows of one tenant that overlap a range, in the order of the catalog.
    private struct Covered {
        var range: TimeRange
        var rows: [BlockRecord]
    }

    /// Whether the tenant's catalog rows for a time range are cached, even if they are from an older version of the
    /// file.
    func covers(_ tenant: TenantID, _ range: TimeRange) -> Bool {
        tenants[tenant]?.range.includes(range) == true
    }

    /// The rows of a tenant that overlap a range; nil if they are not cached, or were cached from another version of
    /// the file.
    func find(_ tenant: TenantID, _ range: TimeRange, version: Int64) -> [BlockRecord]? {
        guard version == self.version, let covered = tenants[tenant],
            covered.range.includes(range)
        else { return nil }
        return covered.rows.filter { $0.range.overlaps(range) }
    }

    /// Returns the time range to read and cache for a requested range.
    ///
    /// The result consists of whole days, so that it still covers a query's range as that range advances with the
    /// clock. If those days overlap or adjoin the range that is already cached, the result includes the cached range
    /// too, so that queries of different lengths do not evict each other's rows. Whenever the cached range grows, its
    /// length at least doubles. Without the doubling, a query that reads a year day by day would read the rows of all
    /// earlier days again for each new day.
    func toCover(_ tenant: TenantID, _ range: TimeRange, version: Int64) -> TimeRange {
        let days = range.wholeDays
        guard version == self.version, let covered = tenants[tenant]?.range,
            covered.start <= days.end, days.start <= covered.end
        else { return days }
        let (length, overflows) = covered.end.subtractingReportingOverflow(covered.start)
        guard !overflows, length < .max / 4, covered.start > .min / 2, covered.end < .max / 2 else {
            return covered.union(days)
        }
        let doubled = TimeRange(
            start: covered.start - (days.start < covered.start ? length : 0),
            end: covered.end + (days.end > covered.end ? length : 0)
        )
        return doubled.union(days)
    }

    /// Caches a tenant's rows for a range.
    ///
    /// The whole cache is emptied first if it holds rows of another file version, or if it would exceed
    /// ``maximumCount``.
    mutating func keep(
        _ rows: [BlockRecord],
        of tenant: TenantID,
        _ range: TimeRange,
        version: Int64
    ) {
        let replaced = tenants[tenant]?.rows.count ?? 0
        if version != self.version || count - replaced + rows.count > Self.maximumCount {
            self = CatalogRows()
        } else {
            count -= replaced
            tenants[tenant] = nil
        }
        guard rows.count <= Self.maximumCount else { return }
        self.version = version
        tenants[tenant] = Covered(range: range, rows: rows)
        count += rows.count
    }
}

extension TimeRange {
    /// Whether another range lies within this one.
    fileprivate func includes(_ other: TimeRange) -> Bool {
        start <= other.start && other.end <= end
    }

    /// This range, extended at both ends to whole UTC days.
    fileprivate var wholeDays: TimeRange {
        let day: Int64 = 86_400_000
        func floor(_ time: Int64) -> Int64 {
            let part = time % day
            let (floor, overflows) = time.subtractingReportingOverflow(part < 0 ? part + day : part)
            return overflows ? .min : floor
        }
        let last = floor(end)
        let (next, overflows) = last.addingReportingOverflow(last == end ? 0 : day)
        return TimeRange(start: floor(start), end: overflows ? .max : next)
    }
}
