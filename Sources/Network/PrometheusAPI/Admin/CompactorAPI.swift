package import Compaction
internal import Hummingbird
internal import JSONCoding
internal import MetricsModel

/// The state of the compactor in this process.
package struct CompactorAPI: Sendable {
    private let status: @Sendable () -> CompactionStatus

    /// - Parameter status: Returns the current status.
    package init(status: @escaping @Sendable () -> CompactionStatus) { self.status = status }

    var routes: [Route] {
        [
            Route(
                [.get],
                ["/compactor/status"],
                for: .operators,
                "Shows the running merges of blocks, the number of days that wait to be merged, and the last error.",
                answers: [200: "JSON; times are seconds since 1970, or null"]
            ) { _, _ in .json(Self.json(status())) }
        ]
    }

    /// Writes the status as JSON, where each time is either null or in seconds since the Unix epoch.
    static func json(_ status: CompactionStatus) -> JSONBuffer {
        let jobs = status.jobs.map { job -> JSON in
            [
                "tenant": job.tenant.name,
                "day": JSON.timestamp(job.day * 86_400_000),
                "blocks": job.blocks,
                "size_bytes": job.size,
                "percent": Int(min(100, max(0, job.progress * 100))),
                "started_at": JSON.timestamp(job.startedAt),
            ]
        }
        return JSONBuffer([
            "jobs": jobs,
            "queue_days": status.queueLength,
            "finished": status.finishedCount,
            "failed": status.failedCount,
            "last_success": JSON.timestamp(status.lastSuccess),
            "last_error": status.lastError?.json ?? JSON.null,
            "last_error_at": JSON.timestamp(status.lastErrorAt),
        ])
    }
}
