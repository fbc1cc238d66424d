internal import Synchronization

/// Writes of one tenant that were refused for one reason, since they were last reported.
public struct RefusedWrites: Sendable, Equatable {
    /// The name of the tenant; empty if the request was refused before its tenant was known.
    public internal(set) var tenant: String
    /// The reason, as in the labels `reason` and `outcome` of metrics.
    public internal(set) var reason: String
    public internal(set) var requests = 0
    /// The number of samples and native histograms that were refused for this reason; a request that was not decoded
    /// adds nothing.
    public internal(set) var samples = 0
    /// The error message of the first refused request in this report.
    public internal(set) var error = ""
}

/// Collects refused writes for the log: at most one report per minute for each tenant and reason.
final class RefusalReports: Sendable {
    private struct Key: Hashable {
        var tenant: String
        var reason: String
    }

    private struct Entry {
        var refused: RefusedWrites
        /// The earliest time of the next report.
        var quietUntil: Int64
    }

    /// Milliseconds between two reports of the same kind.
    static let interval: Int64 = 60_000
    /// The maximum number of separate reports; further tenants are reported together.
    static let maximumCount = 1000

    private let entries = Mutex<[Key: Entry]>([:])

    func note(_ reason: String, of tenant: String, samples: Int, error: () -> String) {
        entries.withLock { entries in
            var key = Key(tenant: tenant, reason: reason)
            if entries[key] == nil, entries.count >= Self.maximumCount {
                key.tenant = DistributionMetrics.otherTenants
            }
            var entry =
                entries[key]
                ?? Entry(
                    refused: RefusedWrites(tenant: key.tenant, reason: reason),
                    quietUntil: .min
                )
            entry.refused.requests += 1
            entry.refused.samples += samples
            if entry.refused.error.isEmpty { entry.refused.error = error() }
            entries[key] = entry
        }
    }

    /// Takes the reports that are due, by tenant and reason.
    ///
    /// - Parameter now: The time of any monotonic clock, in milliseconds.
    func take(at now: Int64) -> [RefusedWrites] {
        let due = entries.withLock { entries in
            let due = entries.filter { now >= $0.value.quietUntil }
            for (key, entry) in due {
                // Forget an entry that has had no refusal for a minute, so that its next refusal is reported at once.
                guard entry.refused.requests > 0 else {
                    entries[key] = nil
                    continue
                }
                entries[key] = Entry(
                    refused: RefusedWrites(tenant: key.tenant, reason: key.reason),
                    quietUntil: now + Self.interval
                )
            }
            return due.values.map(\.refused)
        }
        return due.filter { $0.requests > 0 }
            .sorted { ($0.tenant, $0.reason) < ($1.tenant, $1.reason) }
    }
}
