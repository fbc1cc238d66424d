package import MetricsModel
internal import PromQL
internal import Synchronization

/// When metrics were last used.
package struct MetricUses: Sendable, Equatable {
    /// A metric without a time was not used since then, in milliseconds since the Unix epoch.
    package let since: Int64
    /// By name of the metric.
    package let times: [ByteString: Int64]
}

/// Remembers when queries last asked for metrics.
///
/// Selectors that would match a metric with any name, such as `{job="api"}`, do not count: whoever counts all series needs
/// none of them.
final class MetricUse: Sendable {
    private struct Key: Hashable {
        let tenant: TenantID
        /// A metric, or the matchers on its name.
        let text: ByteString

        init(tenant: TenantID, text: String) {
            self.tenant = tenant
            self.text = ByteString(text)
        }
    }

    private struct Pattern {
        let matchers: [LabelMatcher]
        var time: Int64
    }

    private struct State {
        /// Earlier uses may have been forgotten.
        var since: Int64
        var names: [Key: Int64] = [:]
        var patterns: [Key: Pattern] = [:]
    }

    private let state: Mutex<State>
    private let maximumNames: Int
    private let maximumPatterns: Int

    /// - Parameters:
    ///   - start: When counting begins, in milliseconds since the Unix epoch.
    ///   - maximumNames: Most metrics of all tenants that are remembered; with more, the oldest uses are forgotten.
    ///   - maximumPatterns: The same for regular expressions.
    init(since start: Int64, maximumNames: Int = 100_000, maximumPatterns: Int = 200) {
        state = Mutex(State(since: start))
        self.maximumNames = maximumNames
        self.maximumPatterns = maximumPatterns
    }

    func record(_ selectors: [[LabelMatcher]], of tenants: [TenantID], at now: Int64) {
        for matchers in selectors {
            let onName = matchers.filter { $0.name == Labels.metricName }
            let names = onName.lazy.compactMap(\.literals).first
            if names == nil, onName.allSatisfy({ $0.matches(Self.unknownMetric) }) { continue }
            state.withLock { state in
                for tenant in tenants {
                    if let names {
                        for name in names { state.names[Key(tenant: tenant, text: name)] = now }
                    } else {
                        let text = onName.selectorText
                        state.patterns[Key(tenant: tenant, text: text)] =
                            Pattern(matchers: onName, time: now)
                    }
                }
                forget(&state)
            }
        }
    }

    /// A name that only matchers for any metric match.
    private static let unknownMetric = "a metric that does not exist"

    /// - Parameter names: Metrics that may also have been used by regular expressions.
    func uses(of tenants: [TenantID], _ names: [String]) -> MetricUses {
        let state = state.withLock { $0 }
        let tenants = Set(tenants)
        var times: [ByteString: Int64] = [:]
        for (key, time) in state.names where tenants.contains(key.tenant) {
            times[key.text] = max(times[key.text] ?? time, time)
        }
        for (key, pattern) in state.patterns where tenants.contains(key.tenant) {
            for name in names
            where times[bytesOf: name] ?? .min < pattern.time
                && pattern.matchers.allSatisfy({ $0.matches(name) })
            {
                times[bytesOf: name] = pattern.time
            }
        }
        return MetricUses(since: state.since, times: times)
    }

    private func forget(_ state: inout State) {
        let names = state.names
        if let time = Self.border(names.count, maximumNames, { Array(names.values) }) {
            state.names = names.filter { $0.value > time }
            state.since = max(state.since, time)
        }
        let patterns = state.patterns
        if let time = Self.border(patterns.count, maximumPatterns, { patterns.values.map(\.time) })
        {
            state.patterns = patterns.filter { $0.value.time > time }
            state.since = max(state.since, time)
        }
    }

    /// The time up to which uses are forgotten; nil if there is room.
    private static func border(
        _ count: Int,
        _ maximum: Int,
        _ times: () -> [Int64]
    ) -> Int64? {
        guard count > maximum else { return nil }
        // A tenth more, so that this is rare.
        return times().sorted()[count - maximum + maximum / 10]
    }
}

extension Querier {
    /// When queries and remote reads last asked this querier for metrics of the tenants.
    ///
    /// - Parameter names: Metrics that may also have been used by regular expressions.
    package func metricUses(of tenants: TenantSet, _ names: [String]) -> MetricUses {
        metricUse.uses(of: tenants.tenants, names)
    }

    func recordUse(of selectors: [[LabelMatcher]], _ subject: QuerySubject) {
        guard !subject.origin.isOverview else { return }
        metricUse.record(selectors, of: subject.tenants.tenants, at: settings.now())
    }
}
