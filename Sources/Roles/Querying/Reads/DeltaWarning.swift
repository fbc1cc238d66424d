internal import MetricsModel
internal import PromQL
internal import Synchronization

/// Warns if an export contains delta series, because another metrics store would mistake the deltas for cumulative
/// totals.
final class DeltaWarning: Sendable {
    private let hasDeltas = Atomic(false)

    func note(_ labels: Labels) {
        if labels.areOfDeltas { hasDeltas.store(true, ordering: .relaxed) }
    }

    func texts(advice: String) -> [String] {
        hasDeltas.load(ordering: .relaxed)
            ? ["in some series, \(QueryPlan.deltasAsTotals); \(advice)"] : []
    }
}
