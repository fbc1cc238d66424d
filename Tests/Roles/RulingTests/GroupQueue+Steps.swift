import ClusterInterface
import MetricsModel

@testable import Ruling

/// Shortcuts for tests, which combine steps that the ruler runs partly inside and partly outside the queue's lock.
extension GroupQueue {
    @discardableResult
    mutating func replaceGroups(
        _ new: [RuleGroupKey: RuleGroup],
        storedAt: [RuleGroupKey: Int64] = [:],
        loading: Set<TenantID> = [],
        at now: Int64
    ) -> GroupReplacement {
        let replacement = GroupReplacement(
            new,
            storedAt: storedAt,
            former: groups,
            formerVersions: versions
        )
        replaceGroups(with: replacement, loading: loading, at: now)
        return replacement
    }

    mutating func matchRules() {
        for key in groupsToMatch {
            guard var work = matching(of: key) else { continue }
            work.adapt()
            finishMatching(work)
        }
    }

    mutating func matchAndTakeDue(at now: Int64, atMost count: Int) -> [DueGroup] {
        matchRules()
        return takeDue(at: now, atMost: count) { _ in true }
    }
}
