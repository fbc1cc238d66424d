internal import ClusterInterface
package import MetricsModel
internal import PromQL

/// Lists the days that may have samples, for clients that read all samples.
extension StorageReader {
    /// One UTC day of a tenant.
    package struct Day: Sendable, Equatable {
        package let range: TimeRange
        /// The number of samples in blocks, including replicated copies that are not merged yet.
        package let storedSampleCount: Int
    }

    private static let dayLength: Int64 = 86_400_000
    /// The years 1 to 9999, as days since the Unix epoch.
    private static let allDays: Range<Int64> = -719_162..<2_932_897

    /// The days on which ingesters or blocks may have samples, oldest first.
    ///
    /// Days before the tenant's retention are included as long as their blocks exist.
    ///
    /// - Throws: ``QueryError``.
    package func days(of tenant: TenantID) async throws -> [Day] {
        let subject = QuerySubject(.metadata, TenantSet(tenant), "", in: .all)
        return try await gate.run(subject) { read in
            var counts: [Int64: Int] = [:]
            // Ingesters are read before blocks, so that a sample that is flushed meanwhile is found at least once.
            var open = [Self.allDays]
            while let days = open.popLast() {
                try read.check()
                guard
                    try await read.storedSelections([], in: Self.range(of: days))[0]
                        .hasRecentSamples()
                else { continue }
                let middle = days.lowerBound + Int64(days.count / 2)
                if days.count == 1 {
                    counts[middle] = 0
                } else {
                    open += [days.lowerBound..<middle, middle..<days.upperBound]
                }
            }
            let blocks = try await QueryError.translating {
                try await read.blockReader().store.blocks(
                    of: tenant,
                    overlapping: Self.range(of: Self.allDays)
                )
            }
            for block in blocks where !block.range.isEmpty {
                let days = (Self.day(block.range.start)..<Self.day(block.range.end - 1) + 1)
                    .clamped(to: Self.allDays)
                for day in days { counts[day, default: 0] += block.sampleCount / days.count }
            }
            return counts.sorted { $0.key < $1.key }.map {
                Day(range: Self.range(of: $0.key..<$0.key + 1), storedSampleCount: $0.value)
            }
        }.value
    }

    private static func day(_ time: Int64) -> Int64 {
        time / dayLength - (time % dayLength < 0 ? 1 : 0)
    }

    private static func range(of days: Range<Int64>) -> TimeRange {
        TimeRange(start: days.lowerBound * dayLength, end: days.upperBound * dayLength)
    }
}
