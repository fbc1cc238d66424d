internal import ClusterInterface

/// Decides which groups may begin their first evaluation in a process, so that a crash is blamed on the right one.
///
/// A suspect is a group that was being evaluated when the last process died. Suspects are evaluated first, one at a
/// time. Meanwhile, any other group must wait for its first evaluation in this process. Groups that this process has
/// already evaluated are not held up.
///
/// Times are milliseconds since the Unix epoch.
struct Probation: Sendable {
    /// The maximum time in milliseconds for which one evaluation blocks others.
    static let maximumWait: Int64 = 30_000

    private var running: [RuleGroupKey: (since: Int64, isSuspect: Bool)] = [:]

    /// - Parameter isSuspectDue: Whether any suspect waits for its evaluation.
    func mayBegin(isSuspect: Bool, isSuspectDue: Bool, at now: Int64) -> Bool {
        let recent = running.values.filter { abs(now - $0.since) < Self.maximumWait }
        return isSuspect ? recent.isEmpty : !isSuspectDue && !recent.contains(where: \.isSuspect)
    }

    mutating func begin(_ key: RuleGroupKey, isSuspect: Bool, at now: Int64) {
        running[key] = (now, isSuspect)
    }

    mutating func end(_ key: RuleGroupKey) { running[key] = nil }
}
