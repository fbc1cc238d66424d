/// How the groups of one worker are doing.
public struct GroupCounts: Sendable, Equatable {
    public var groups = 0
    /// Groups that wait because the cluster did not answer.
    public var waiting = 0
    public var setAside = 0
    /// Rules whose last evaluation failed or was postponed, except those of groups that are not evaluated any more.
    public var failingRules = 0
}
