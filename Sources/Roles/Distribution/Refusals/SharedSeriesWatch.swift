internal import ClusterInterface
package import MetricsModel
internal import RemoteWrite
internal import Scheduling
internal import Synchronization

/// A series to which several senders write, so that its value jumps between the values of the different senders.
package struct SharedSeries: Sendable {
    /// The label that the list of refusals shows instead of a reason.
    package static let label = "shared_series"

    package let tenant: TenantID
    /// The labels, shortened if they are long.
    package let series: String
    /// A resource attribute in which the senders differ; nil if they differ only in their start timestamps.
    package let attribute: String?
    /// Whether the senders are short-lived jobs that each send one cumulative total, in which case the series shows no
    /// growth.
    package let isOfJobs: Bool
    let time: Int64

    var fault: String {
        guard !isOfJobs else {
            return
                "one short process after the other writes to this series, so its rates are wrong; "
                + "let short jobs send deltas, or enable the feature use-start-timestamps"
        }
        return "several senders write to this series, so its values and rates are wrong; "
            + (attribute.map { "add \($0) to limits.otelPromoteResourceAttributes" }
                ?? "give each process its own service.instance.id")
    }
}

/// Finds series that several senders write to.
///
/// It reports senders that alternate, that write at the same time, or that each send a single cumulative total. A
/// sender that simply replaces another does none of these things, and is not reported.
final class SharedSeriesWatch: Sendable {
    private struct History: Sendable {
        let last: SenderSample
        let span: SenderSpan
        /// Hashes of the recent senders, the last one at the end.
        let senders: [UInt64]
        /// The number of consecutive restarts, as ``isRestarted(by:)`` detects them.
        ///
        /// A sender whose samples span `jobTime` or more is not a short-lived job, and resets the count to 0.
        let restarts: Int
        /// When the series was last queued for a comparison with other distributors.
        let queuedAt: Int64

        /// Whether `next` comes from a process that started counting since the last sample.
        func isRestarted(by next: SenderSample) -> Bool {
            guard next.start != last.start, last.time <= next.start, next.start <= next.time else {
                return false
            }
            // Some senders set each start timestamp to the time of the sample itself or of the previous sample. That is
            // not a restart.
            let mayMoveStart = next.start == last.time || next.start == next.time
            return !mayMoveStart || next.attributes != last.attributes || span.first < span.last
        }
    }

    /// The cached history of one series.
    ///
    /// It is a class so that the history can be updated in place, which is several times cheaper than inserting it into
    /// the cache again.
    private final class Entry: Sendable {
        let history: Mutex<History>
        /// The bytes that the cache has charged for the entry.
        let size: Int

        init(_ history: History, size: Int) {
            self.history = Mutex(history)
            self.size = size
        }

        var current: History { history.withLock { $0 } }
    }

    private static let maximumSenders = 32
    private static let maximumFindings = 100
    /// The number of consecutive restarts that indicates short-lived jobs.
    private static let jobCount = 3
    /// A sender that sends several totals still counts as a short-lived job if they all fall within this many
    /// milliseconds.
    private static let jobTime: Int64 = 30_000
    /// A timestamp that is more than this many milliseconds ahead of the clock is taken to be wrong.
    private static let futureTime: Int64 = 600_000
    /// How long a finding is shown, in milliseconds.
    private static let shownTime: Int64 = 900_000
    /// The milliseconds between two comparisons of a series.
    private static let comparisonInterval: Int64 = 20_000
    /// The limits of the comparison queue; a series that does not fit is queued later, when its next sample arrives.
    private static let maximumQueued = (tenants: 1000, series: 50)

    private let histories: ShardedCache<Fingerprint, Entry>
    private let findings = Mutex<[TenantID: SharedSeries]>([:])
    private let queued = Mutex<[TenantID: [Fingerprint]]>([:])

    init(maximumSize: Int, in ledger: MemoryLedger) {
        histories = ShardedCache(limit: maximumSize, in: ledger)
    }

    func note(_ sample: SenderSample, of tenant: TenantID, at now: Int64) -> SharedSeries? {
        let seed = TenantSeed(tenant)
        let key = Fingerprint(seed: seed, labels: sample.labels)
        let entry = histories[key]
        // Start a new history if the previous sample lies far in the future and the new sample does not. Otherwise the
        // check below would ignore all samples with correct timestamps as too old.
        let horizon = now + Self.futureTime
        let known = (entry?.current).flatMap { (history: History) -> History? in
            history.last.time > horizon && sample.time <= horizon ? nil : history
        }
        // Ignore older samples, which may be retries from a sender that has been replaced.
        guard sample.time >= known?.last.time ?? .min else { return nil }
        var span = SenderSpan(sample, series: key, seed)
        var (restarts, queuedAt) = (0, known?.queuedAt ?? 0)
        if let known, known.span.sender == span.sender {
            span.first = known.span.first
            if span.last &- span.first < Self.jobTime { restarts = known.restarts }
        }
        if let known, known.isRestarted(by: sample) { restarts = known.restarts + 1 }
        // Reset the count of restarts when a new sampling period begins. Only some series are watched in each period,
        // so this series may have gone unwatched for a while. Its previous sender may then look short-lived although it
        // has run for a long time.
        if sample.period != known?.last.period { restarts = 0 }
        if abs(now - queuedAt) >= Self.comparisonInterval, queue(key, of: tenant) { queuedAt = now }
        let others = (known?.senders ?? []).filter { $0 != span.sender }.suffix(Self.maximumSenders)
        let history = History(
            last: sample,
            span: span,
            senders: Array(others) + [span.sender],
            restarts: restarts,
            queuedAt: queuedAt
        )
        let size =
            700 + sample.labels.key.count + sample.attributes.count + 8 * span.attributes.count
        if let entry, entry.size == size {
            entry.history.withLock { $0 = history }
        } else {
            histories.insert(Entry(history, size: size), size: size, for: key, of: tenant)
        }
        guard let known, known.span.sender != span.sender,
            span.overlaps(known.span) || known.senders.contains(span.sender)
                || restarts >= Self.jobCount
        else { return nil }
        let attribute =
            sample.attribute(notIn: known.span, seed) ?? known.last.attribute(notIn: span, seed)
        return record(sample, attribute, isOfJobs: restarts > 0, of: tenant, at: now)
    }

    /// The series that are due for a comparison with other distributors.
    func takeQueued() -> [TenantID: [Fingerprint]] { queued.withLock { exchange(&$0, with: [:]) } }

    /// Compares the senders of some series with those that other distributors have seen.
    func compare(
        _ keys: [Fingerprint],
        of tenant: TenantID,
        through ingester: any IngesterClient,
        at now: Int64
    ) async throws -> [SharedSeries] {
        let own = keys.compactMap { histories[$0]?.current }
        return try await ingester.exchangeSenders(own.map(\.span.line), of: tenant).compactMap {
            line in
            guard let other = SenderSpan(line: line),
                let known = own.first(where: { $0.span.series == other.series }),
                known.span.overlaps(other)
            else { return nil }
            let attribute = known.last.attribute(notIn: other, TenantSeed(tenant))
            return record(known.last, attribute, isOfJobs: false, of: tenant, at: now)
        }
    }

    /// The last finding of each tenant that has a recent one.
    func recent(at now: Int64) -> [SharedSeries] {
        findings.withLock { findings in
            findings = findings.filter { now - $0.value.time < Self.shownTime }
            return Array(findings.values)
        }
    }

    private func queue(_ key: Fingerprint, of tenant: TenantID) -> Bool {
        queued.withLock { queued in
            let count = queued[tenant]?.count ?? 0
            guard count < Self.maximumQueued.series,
                count > 0 || queued.count < Self.maximumQueued.tenants
            else { return false }
            queued[tenant, default: []].append(key)
            return true
        }
    }

    private func record(
        _ sample: SenderSample,
        _ attribute: String?,
        isOfJobs: Bool,
        of tenant: TenantID,
        at now: Int64
    ) -> SharedSeries {
        let found = SharedSeries(
            tenant: tenant,
            series: sample.labels.key.withUnsafeBytes { ShortText.series($0, bytes: 300) },
            attribute: attribute,
            isOfJobs: isOfJobs,
            time: now
        )
        findings.withLock {
            if $0[tenant] != nil || $0.count < Self.maximumFindings { $0[tenant] = found }
        }
        return found
    }
}
