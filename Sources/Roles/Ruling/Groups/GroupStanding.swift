/// Tracks whether a group is suspended, because its evaluations have crashed the process or because its tenant was
/// deleted.
///
/// Either suspension lasts until the group's definition changes.
struct GroupStanding: Sendable, Equatable, Codable {
    var version: GroupVersion
    /// Since when this version is in force, in milliseconds since the Unix epoch.
    var since: Int64
    /// The ID of the process that is in the middle of evaluating the group; nil between evaluations.
    ///
    /// If a process takes over the group and finds the ID of another process here, that other process died during an
    /// evaluation.
    var evaluator: String?
    /// How many processes in a row have died during an evaluation.
    var deathCount = 0
    var isTenantDeleted = false
}

extension GroupState {
    /// The number of consecutive crashes after which a group is suspended.
    package static let maximumDeathCount = 2

    /// Whether the group is not evaluated any more because processes died during its evaluations.
    package var isQuarantined: Bool { deathCount >= Self.maximumDeathCount }

    /// Since when the group's definition has been unchanged, in milliseconds since the Unix epoch; nil if that is not
    /// known.
    package var unchangedSince: Int64? { standing?.since }

    var deathCount: Int { standing?.deathCount ?? 0 }

    /// Whether the group is suspended, which means that it is not evaluated until its definition changes.
    var isStopped: Bool { isQuarantined || standing?.isTenantDeleted == true }

    /// Whether this state may replace a stored state.
    ///
    /// It may if its last evaluation is later than that of the stored state, and the stored state is not suspended.
    func continues(_ stored: GroupState) -> Bool {
        !stored.isStopped && lastSlot ?? .min > stored.lastSlot ?? .min
    }

    /// Marks the state with "evaluation in progress", so that the next process can detect a crash from the stored
    /// state.
    ///
    /// - Parameter process: An ID that is unique to each run of a process.
    package mutating func beginEvaluation(by process: String) { standing?.evaluator = process }

    /// Records that the process has survived an evaluation.
    ///
    /// - Parameter isComplete: Whether all rules were evaluated, with or without errors.
    package mutating func endEvaluation(isComplete: Bool) {
        standing?.evaluator = nil
        if isComplete { standing?.deathCount = 0 }
    }

    /// Counts a crash if the state shows that another process ended in the middle of an evaluation.
    package mutating func resume(in process: String) {
        if let evaluator = standing?.evaluator, evaluator != process { standing?.deathCount += 1 }
        standing?.evaluator = nil
        guard isQuarantined else { return }
        postpone(
            because: "the group is set aside, because \(Self.maximumDeathCount) processes in a row "
                + "died while they evaluated it; change the group to have it evaluated again"
        )
    }

    /// Suspends the group because its tenant was deleted.
    ///
    /// All alerts and series are forgotten, so that nothing more is written for the tenant, not even staleness markers.
    package mutating func stopForDeletedTenant(_ group: RuleGroup) {
        (rules, abandoned, departed) = (group.rules.map(RuleState.init), [], [])
        standing?.evaluator = nil
        standing?.deathCount = 0
        standing?.isTenantDeleted = true
        postpone(
            because: "the group is stopped, because its tenant was deleted; "
                + "change the group to have it evaluated again"
        )
    }

    /// Records the version of the group that is in force.
    ///
    /// A new version is evaluated even if the previous version was suspended.
    ///
    /// - Parameter latestSlot: The last evaluation time up to now. A suspended group resumes after this time, without
    ///   catching up on the evaluations that it has missed.
    mutating func take(_ version: GroupVersion, at now: Int64, latestSlot: Int64) {
        guard let old = standing else {
            // Do not set `since` earlier than now. A group is suspended if its tenant was deleted after `since`. With
            // an earlier value, a tenant deletion from before the group was first seen could suspend the group.
            standing = GroupStanding(version: version, since: max(now, version.storedAt ?? now))
            return
        }
        guard old.version != version else { return }
        if isStopped { restart(after: latestSlot) }
        standing = GroupStanding(version: version, since: version.storedAt ?? now)
    }

    /// Clears the standing of a removed group, so that it counts as new if it is added again.
    mutating func forgetStanding(latestSlot: Int64) {
        if isStopped { restart(after: latestSlot) }
        standing = nil
    }

    private mutating func restart(after slot: Int64) {
        lastSlot = slot
        for index in rules.indices {
            rules[index].health = .unknown
            rules[index].lastError = ""
        }
    }
}
