internal import ClusterInterface
internal import MetricsModel

/// New groups for a ``GroupQueue``, and how they differ from the groups in force.
///
/// It is prepared outside the queue's lock. The rules of an unchanged group are not read.
struct GroupReplacement: Sendable {
    /// The metrics that a group begins and ceases to record.
    struct Recordings: Sendable {
        let added: Set<ByteString>
        let removed: Set<ByteString>
    }

    let groups: [RuleGroupKey: RuleGroup]
    /// The version of each of the ``groups``.
    private(set) var versions: [RuleGroupKey: GroupVersion] = [:]
    /// For each group that was added, removed or possibly changed, the metrics that it begins and ceases to record.
    ///
    /// A group counts as unchanged only if it is a copy of the group in force and has the same `storedAt`; see
    /// ``RuleGroup/isCopy(of:)``.
    private(set) var changes: [RuleGroupKey: Recordings] = [:]

    /// - Parameters:
    ///   - storedAt: When groups were written to the store; groups from files have no entry.
    ///   - former: The groups in force, which must still be in force when the replacement is applied.
    ///   - formerVersions: The versions of the groups in force.
    init(
        _ groups: [RuleGroupKey: RuleGroup],
        storedAt: [RuleGroupKey: Int64],
        former: [RuleGroupKey: RuleGroup],
        formerVersions: [RuleGroupKey: GroupVersion]
    ) {
        self.groups = groups
        for (key, group) in groups {
            if let version = formerVersions[key], version.storedAt == storedAt[key],
                former[key]?.isCopy(of: group) == true
            {
                versions[key] = version
            } else {
                versions[key] = GroupVersion(group, storedAt: storedAt[key])
                changes[key] = Self.recordings(from: former[key], to: group)
            }
        }
        for (key, group) in former where groups[key] == nil {
            changes[key] = Self.recordings(from: group, to: nil)
        }
    }

    private static func recordings(from old: RuleGroup?, to new: RuleGroup?) -> Recordings {
        let (before, after) = (recordedMetrics(of: old), recordedMetrics(of: new))
        return Recordings(added: after.subtracting(before), removed: before.subtracting(after))
    }

    private static func recordedMetrics(of group: RuleGroup?) -> Set<ByteString> {
        guard let group else { return [] }
        return Set(group.rules.filter { $0.kind == .recording }.map { ByteString($0.name) })
    }
}
