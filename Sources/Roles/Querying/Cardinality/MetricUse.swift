package import MetricsModel
internal import Scheduling
internal import Synchronization

/// When metrics were last used.
package struct MetricUses: Sendable, Equatable {
    /// The start of tracking, in milliseconds since the Unix epoch; a metric that is not in `times` was not used since
    /// then.
    package let since: Int64
    /// The time of the last use in milliseconds since the Unix epoch, by metric name.
    package let times: [ByteString: Int64]
}

/// Remembers when queries last asked for metrics.
///
/// A selector that accepts any metric name, such as `{job="api"}`, does not count as a use, because it does not depend
/// on any particular metric.
final class MetricUse: Sendable {
    private enum Use: Hashable {
        case name(ByteString)
        /// A selector's matchers on the metric name, if they do not simply list names.
        case pattern([MatcherText])

        /// The approximate number of bytes of an entry.
        var size: Int {
            switch self {
            case .name(let name): 128 + name.string.utf8.count
            // Every usage report compiles all patterns again. So a pattern is charged an extra 8 KiB, which limits how
            // many patterns fit into `maximumSize`.
            case .pattern(let matchers): matchers.reduce(8 << 10) { $0 + $1.size }
            }
        }
    }

    private struct Uses {
        /// The time before which uses may have been forgotten.
        var since: Int64
        var times: [Use: Int64] = [:]
        var size = 0
    }

    private struct State {
        /// For all tenants without an entry in `tenants`, the time before which uses may have been forgotten.
        var since: Int64
        var tenants: [TenantID: Uses] = [:]
        var size = 0
    }

    private let state: Mutex<State>
    private let maximumSize: Int
    private let ledger: MemoryLedger?

    /// - Parameters:
    ///   - start: When counting begins, in milliseconds since the Unix epoch.
    ///   - maximumSize: The maximum number of bytes over all tenants; beyond it, the oldest uses of the largest tenant
    ///     are dropped.
    init(since start: Int64, maximumSize: Int = 16 << 20, in ledger: MemoryLedger? = nil) {
        state = Mutex(State(since: start))
        self.maximumSize = maximumSize
        self.ledger = ledger
    }

    func record(_ selectors: [[LabelMatcher]], of tenants: [TenantID], at now: Int64) {
        let uses = selectors.flatMap(Self.uses(in:))
        guard !uses.isEmpty else { return }
        state.withLock { state in
            for tenant in tenants {
                var size = 0
                for use in uses
                where state.tenants[tenant, default: Uses(since: state.since)].times
                    .updateValue(now, forKey: use) == nil
                {
                    size += use.size
                }
                grow(tenant, by: size, &state)
            }
            while state.size > maximumSize { forgetOldest(&state) }
        }
    }

    /// - Parameters:
    ///   - names: The metric names to test against the recorded regular expressions.
    ///   - check: Called often; throws if the work has to end.
    func uses(
        of tenants: [TenantID],
        _ names: [String],
        check: () throws -> Void
    ) rethrows -> MetricUses {
        let all = state.withLock { state in
            tenants.map { state.tenants[$0] ?? Uses(since: state.since) }
        }
        var times: [ByteString: Int64] = [:]
        for (use, time) in all.lazy.flatMap(\.times) {
            switch use {
            case .name(let name): times[name] = max(times[name] ?? time, time)
            case .pattern(let texts) where !names.isEmpty:
                // The matchers have compiled before, so this cannot fail.
                let matchers = texts.compactMap { try? $0.compiled() }
                for name in names where times[bytesOf: name] ?? .min < time {
                    try check()
                    if matchers.allSatisfy({ $0.matches(name) }) { times[bytesOf: name] = time }
                }
            case .pattern: break
            }
        }
        return MetricUses(since: all.map(\.since).max() ?? .min, times: times)
    }

    /// A made-up metric name; matchers that accept it are assumed to accept any metric.
    private static let unknownMetric = "a metric that does not exist"

    private static func uses(in selector: [LabelMatcher]) -> [Use] {
        let onName = selector.filter { $0.name == Labels.metricName }
        if let names = onName.lazy.compactMap(\.literals).first {
            return names.map { .name(ByteString($0)) }
        }
        return onName.allSatisfy { $0.matches(unknownMetric) }
            ? [] : [.pattern(onName.map(MatcherText.init))]
    }

    private func grow(_ tenant: TenantID, by size: Int, _ state: inout State) {
        state.tenants[tenant]?.size += size
        state.size += size
        ledger?.add(size, of: tenant, for: .history)
    }

    /// Forgets the older half of the uses of the tenant with the most bytes.
    private func forgetOldest(_ state: inout State) {
        guard
            let (tenant, uses) = state.tenants.max(by: {
                ($0.value.size, $0.key) < ($1.value.size, $1.key)
            })
        else { return }
        let times = uses.times.values.sorted()
        let border = times[max(0, times.count - 1) / 2]
        let kept = uses.times.filter { $0.value > border }
        state.tenants[tenant] = Uses(since: max(uses.since, border), times: kept, size: uses.size)
        grow(tenant, by: kept.keys.reduce(0) { $0 + $1.size } - uses.size, &state)
        guard kept.isEmpty, state.tenants.count > maximumSize / 1024 else { return }
        // A tenant's entry takes memory even if it holds no uses, so an empty entry is removed if there are many
        // tenants.
        state.tenants[tenant] = nil
        state.since = max(state.since, uses.since, border)
    }
}
