internal import ClusterInterface
internal import MetricsModel
internal import Synchronization

/// A series that had samples, exemplars or metadata refused; tenants can look these up.
public struct DiscardedSeries: Sendable, Equatable {
    /// The kind of data that was refused.
    public enum Kind: String, Sendable, CaseIterable {
        /// Samples and native histograms.
        case sample
        case exemplar
        case metadata
    }

    public var kind: Kind
    public var reason: DiscardReason
    /// The labels as Prometheus writes them, shortened if they are long; empty if the refusal does not concern a single
    /// series.
    public var series: String
    /// A description of the error, with the offending values; truncated if it is long.
    public var fault: String
    /// The limit that was reached; nil if no limit caused the refusal.
    public var limit: MetLimit?
    /// The number of samples, exemplars or metadata entries that were refused for this reason.
    ///
    /// The real number may be higher, because only some refusals of each request are recorded.
    public var count: Int
    /// When the series was first refused for this reason, in milliseconds since the Unix epoch; ``lastTime`` is the
    /// latest time.
    public var firstTime: Int64
    public var lastTime: Int64
    /// Whether the tenant may not write at all; the reason is then ``DiscardReason/rateLimited``.
    public var isBlocked = false
    /// The name of a reason that is not a case of ``DiscardReason``, such as `shared_series`.
    ///
    /// If it is set, ``label`` returns it instead of the name of ``reason``.
    var otherLabel: String?

    /// The `reason` label of metrics.
    public var label: String {
        otherLabel ?? (isBlocked ? RateLimited.blockedLabel : reason.rawValue)
    }

    /// The approximate size in memory, in bytes.
    var size: Int { series.utf8.count + fault.utf8.count + Self.fixedSize }

    private static let fixedSize = 160
}

extension DiscardedSeries {
    /// The maximum length of a fault's text, in bytes.
    private static let faultLength = 500

    init(_ shared: SharedSeries) {
        self.init(
            kind: .sample,
            reason: .newValueForTimestamp,
            series: shared.series,
            fault: shared.fault,
            count: 1,
            firstTime: shared.time,
            lastTime: shared.time,
            otherLabel: SharedSeries.label
        )
    }

    init(
        _ example: RefusalTally.Example,
        _ kind: Kind,
        time: Int64,
        limits: TenantLimits
    ) {
        self.init(
            kind: kind,
            reason: example.reason,
            series: example.series,
            fault: ShortText.prefix(of: example.fault, bytes: Self.faultLength),
            limit: MetLimit(example.reason, in: limits),
            count: example.count,
            firstTime: time,
            lastTime: time
        )
    }
}

/// The last refused series of each tenant, in memory.
///
/// A series that is refused repeatedly for one reason takes one entry. The number of series of a tenant and the bytes
/// of all entries are limited. Tenants without recent refusals are forgotten first.
final class DiscardLog: Sendable {
    fileprivate struct Tenant {
        /// The entries, oldest refusal first.
        var entries: [DiscardedSeries] = []
        var size = 0
        var lastTime: Int64 = 0
    }

    fileprivate struct State {
        var tenants: [ByteString: Tenant] = [:]
        var size = 0
    }

    /// The maximum number of series for each tenant.
    static let maximumSeries = 100
    /// The approximate size limit of all entries, in bytes.
    private let maximumSize: Int
    private let state = Mutex(State())

    init(maximumSize: Int = 32 << 20) { self.maximumSize = maximumSize }

    /// Records what was refused of one request.
    func note(_ examples: [DiscardedSeries], of tenant: String) {
        guard let last = examples.last else { return }
        let tenant = ByteString(tenant)
        state.withLock { state in
            var entry = state.tenants[tenant] ?? Tenant()
            state.tenants[tenant] = nil
            let before = entry.size
            for example in examples { entry.add(example) }
            entry.lastTime = last.lastTime
            state.size += entry.size - before
            state.tenants[tenant] = entry
            if state.size > maximumSize { state.makeRoom(below: maximumSize * 7 / 8) }
        }
    }

    /// The last refused series of a tenant, newest first.
    ///
    /// - Parameter reason: The only reason to list; nil for all reasons.
    func series(of tenant: String, reason: DiscardReason?) -> [DiscardedSeries] {
        let entries = state.withLock { $0.tenants[bytesOf: tenant]?.entries ?? [] }
        return entries.reversed().filter { reason == nil || $0.reason == reason }
    }
}

extension DiscardLog.Tenant {
    fileprivate mutating func add(_ example: DiscardedSeries) {
        var new = example
        let known = entries.firstIndex {
            $0.label == new.label && $0.kind == new.kind
                && ByteString($0.series) == ByteString(new.series)
        }
        if let known {
            let old = entries.remove(at: known)
            size -= old.size
            new.firstTime = old.firstTime
            new.count = old.count.addingReportingOverflow(new.count).partialValue
        } else if entries.count == DiscardLog.maximumSeries {
            size -= entries.removeFirst().size
        }
        size += new.size
        entries.append(new)
    }
}

extension DiscardLog.State {
    /// Evicts the tenants with the oldest refusals until the size is within `limit`.
    ///
    /// The tenant with the most recent refusal is never evicted.
    fileprivate mutating func makeRoom(below limit: Int) {
        let oldest = tenants.sorted { ($0.value.lastTime, $0.key) < ($1.value.lastTime, $1.key) }
        for (name, tenant) in oldest.dropLast() where size > limit {
            tenants[name] = nil
            size -= tenant.size
        }
    }
}
