internal import MetricsModel

/// A group that this worker evaluates.
///
/// Times are milliseconds since the Unix epoch.
struct ScheduledGroup: Sendable {
    /// How long a group may be held up by rules that cannot read or write, in milliseconds.
    ///
    /// After this time, such rules fail individually, and the other rules of the group continue.
    static let patience: Int64 = 20_000

    var group: RuleGroup
    var version: GroupVersion
    var state: GroupState
    var schedule: EvaluationSchedule
    let partition: HeldPartition
    /// The earliest time of the next evaluation.
    var retryAt: Int64 = 0
    /// When the group was last taken from the queue.
    var takenAt: Int64 = .min
    /// The number of evaluations that were due when the group was last taken from the queue.
    ///
    /// It is set only if the group reached its time limit (`Ruler.turnSeconds`) before all of them had run.
    var unfinishedCount: Int?
    /// Whether the cluster did not answer in the last evaluation.
    var isPostponed = false
    /// Whether the rule states belong to the rules of `group`.
    ///
    /// While it is false, no evaluation begins and no alert is resent.
    var isMatched = false
    /// The number of rules whose last evaluation failed, as of ``summarizeRules()``.
    var failingCount = 0
    /// Whether any alerting rule has never been evaluated, as of ``summarizeRules()``.
    var hasNewAlertingRules = false
    /// Whether the next evaluation waits until the ruler has looked up the alerts that a new rule may have had in
    /// another group.
    var awaitsAlerts = false
    /// Whether this process has completed an evaluation of the group's current definition.
    var isProven = false
    /// Whether `state` has changed since it was last saved in the store.
    var isUnsaved = false
    /// Evaluations up to this time may have written their results before they were interrupted.
    var interruptedAt: Int64 = .min
    /// The time since which some rules have been unable to read or write, although the ingesters respond.
    var unavailableSince: Int64?
    /// The wait for delayed samples; nil unless the evaluations were interrupted or samples are late.
    var backlog: BacklogWait?
    var lags = LagHistory()
    /// Whether the ingesters reported a sample from the tenant's clients when the group was last due.
    ///
    /// Ingesters report only samples that have arrived since they started.
    var hadSentSamples = false
    /// The last known timestamp of the newest sample of each tenant that the group reads.
    var sourceTimes: [TenantID: Int64] = [:]
    var reminder = AlertReminder()
    /// The receipts that arrived during an evaluation or a ``RuleMatching``, which work on a copy of the state.
    var receipts: [AlertReceipt] = []

    var isSuspect: Bool { state.deathCount > 0 }

    /// Records the group's version in the state, and makes the group wait for a ``RuleMatching``.
    mutating func awaitMatching(at now: Int64) {
        state.take(version, at: now, latestSlot: schedule.latest(at: now))
        isMatched = false
        awaitsAlerts = false
    }

    /// Records that the rule states belong to the rules of the group.
    mutating func noteMatched() {
        isMatched = true
        summarizeRules()
        awaitsAlerts = hasNewAlertingRules
    }

    /// Recomputes ``failingCount`` and ``hasNewAlertingRules`` from the rule states.
    ///
    /// The queue reads these two values, so that it need not go through the rule states of unchanged groups.
    mutating func summarizeRules() {
        failingCount = state.rules.count { $0.health == .failed }
        hasNewAlertingRules = state.rules.contains(where: \.mayHaveEarlierAlerts)
    }

    /// Switches to a new schedule.
    ///
    /// Evaluation times of the new schedule are skipped if they come before the old schedule's next evaluation.
    mutating func reschedule(_ new: EvaluationSchedule, at now: Int64) {
        defer { schedule = new }
        guard new != schedule, let last = state.lastSlot else { return }
        state.lastSlot = max(last, new.latest(at: min(now, last + schedule.interval - 1)))
    }

    /// Resumes a group that another process has evaluated until now.
    mutating func takeOver(at now: Int64, _ settings: RulingSettings) {
        // Add a margin, because the previous process's clock may have been ahead.
        interruptedAt = now + GroupQueue.retryInterval
        backlog = BacklogWait(start: now)
        reminder = AlertReminder(takingOver: state, at: now, settings)
    }

    /// The last evaluation time that counts as done; earlier than `state.lastSlot` if the clock was set back.
    func last(at now: Int64) -> Int64 {
        let latest = schedule.latest(at: now)
        let lastSlot = state.lastSlot ?? latest
        let isSetBack = lastSlot > latest + max(schedule.interval, GroupQueue.clockTolerance)
        return isSetBack ? latest - schedule.interval : lastSlot
    }

    /// The time by which the queue sorts due groups, earliest first.
    ///
    /// A group that is catching up goes to the back of the queue after each turn.
    func lastTurn(at now: Int64) -> Int64 {
        // A time in the future means that the clock was set back.
        takenAt > now ? last(at: now) : max(last(at: now), takenAt)
    }

    func isDue(at now: Int64) -> Bool {
        let waits = retryAt > now && retryAt <= now + GroupQueue.retryInterval
        return !waits && isMatched && !awaitsAlerts && !state.isStopped
            && schedule.latest(at: now) > last(at: now)
    }

    /// Postpones the evaluation for the retry interval.
    ///
    /// - Parameter hasIngesters: Whether the ingesters have answered. If they have, the failure may affect only some of
    ///   the group's rules.
    mutating func postpone(because reason: String, hasIngesters: Bool, at now: Int64) {
        retryAt = now + GroupQueue.retryInterval
        isPostponed = true
        interruptedAt = now
        unavailableSince = hasIngesters ? unavailableSince ?? now : nil
        backlog = BacklogWait()
        state.postpone(because: reason)
        state.endEvaluation(isComplete: false)
        summarizeRules()
    }

    /// Moves the receipts into the state; no evaluation may be under way.
    mutating func applyReceipts() {
        guard isMatched, !receipts.isEmpty else { return }
        let byLabels = Dictionary(grouping: receipts, by: \.labels)
        receipts = []
        for index in state.rules.indices where state.rules[index].alerts.take(byLabels) {
            isUnsaved = true
        }
    }
}
