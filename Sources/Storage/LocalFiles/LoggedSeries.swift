internal import ClusterInterface
package import MetricsModel
internal import WriteAheadLog

/// Lists the series in the write-ahead log of a stopped server, without changing the log.
package enum LoggedSeries {
    /// Returns, for each series of a tenant, the time range from its first sample to its last.
    package static func times(
        of tenant: TenantID,
        inLogAt path: String
    ) throws -> [Fingerprint: TimeRange] {
        let directory = try LogDirectory(path)
        defer { directory.release() }
        var times: [Fingerprint: TimeRange] = [:]
        for segment in try directory.segments() {
            var series: [UInt32: Fingerprint] = [:]
            func note(_ reference: UInt32, _ time: Int64) {
                guard let fingerprint = series[reference], time < .max else { return }
                let range = TimeRange(start: time, end: time + 1)
                times[fingerprint] = times[fingerprint]?.union(range) ?? range
            }
            // Ignore the report of damaged records, because the server's own replay will skip them too.
            _ = try LogReplay.run(
                from: LogPosition(segment: segment, offset: 0),
                of: directory,
                .posix
            ) { record, _ in
                try Task.checkCancellation()
                guard case .samples(let samples) = record, samples.tenant == tenant else { return }
                for one in samples.definitions { series[one.reference] = one.fingerprint }
                for (reference, time) in zip(samples.references, samples.timestamps) {
                    note(reference, time)
                }
                for one in samples.others { note(one.reference, one.timestamp) }
            }
        }
        return times
    }
}
