internal import ClusterInterface

/// Tracks whether the database is responding; all connections of a store share this state.
///
/// During an outage, calls fail at once while one thread tries to reconnect. So only the calls made before the outage
/// is detected have to wait for a timeout.
struct DatabaseState {
    typealias Instant = ContinuousClock.Instant

    /// Why the database does not answer; nil while it does, and before the first attempt.
    private(set) var outage: String?
    /// The number of outages so far.
    ///
    /// A connection that is older than the last outage may be dead without an error, so it is not used again.
    private(set) var outageCount = 0
    private var connectionCount = 0
    /// When any connection last received a response.
    private var lastAnswer: Instant?
    /// The start time of each wait for a response that is in progress, by wait ID.
    ///
    /// A wait is recorded only if a healthy database would respond at once.
    private var waits: [Int: Instant] = [:]
    private var lastWaitID = 0
    private var isRecovering = false
    /// Whether the server may still have abandoned sessions, left by an earlier process or by this process before an
    /// outage.
    private var mayHaveFormerSessions = true
    /// The number of attempts to connect during this outage.
    private var attempts = 0
    /// The time without a response after which an outage begins.
    private let answerTimeout: Duration

    static let firstDelay: Duration = .milliseconds(50)
    static let longestDelay: Duration = .seconds(1)

    init(answerTimeout: Duration) { self.answerTimeout = answerTimeout }

    /// Records that a thread is waiting for a response that should arrive at once.
    ///
    /// - Returns: The ID of the wait, to be passed to ``endWait(_:)``.
    mutating func beginWait(at now: Instant) -> Int {
        lastWaitID += 1
        waits[lastWaitID] = now
        return lastWaitID
    }

    mutating func endWait(_ id: Int) { waits[id] = nil }

    mutating func connectionsChanged(by difference: Int) { connectionCount += difference }

    /// Records that a connection has received a response, which ends an outage.
    mutating func answered(at now: Instant) {
        lastAnswer = now
        outage = nil
        attempts = 0
    }

    /// Records that a connection could not be opened, or that no transaction could begin on it.
    ///
    /// This begins an outage if there is no other connection, or if the other connections get no responses either.
    mutating func attemptFailed(_ cause: String, at now: Instant) {
        guard outage != nil || connectionCount == 0 || isSilent(at: now) else { return }
        beginOutage(cause)
    }

    /// Begins an outage if a thread has been waiting for too long, and no connection has received a response meanwhile.
    mutating func checkSilence(at now: Instant) {
        if outage == nil, isSilent(at: now) {
            beginOutage("no answer within \(answerTimeout)")
        }
    }

    /// The time at which an outage will begin unless a response arrives; nil if no thread is waiting for a response.
    var silenceLimit: Instant? {
        guard let oldest = waits.values.min() else { return nil }
        return max(oldest, lastAnswer ?? oldest) + answerTimeout
    }

    /// Returns true if there is an outage and no other thread is reconnecting; the caller must then reconnect.
    mutating func startRecovery() -> Bool {
        guard outage != nil, !isRecovering else { return false }
        isRecovering = true
        return true
    }

    /// The wait before the next attempt to connect, twice as long as the last one; nil if the outage is over.
    mutating func nextDelay() -> Duration? {
        guard outage != nil else {
            isRecovering = false
            return nil
        }
        defer { attempts += 1 }
        return Backoff(first: Self.firstDelay, longest: Self.longestDelay).wait(
            afterFailures: attempts
        )
    }

    /// Returns true if the server may have abandoned sessions; the caller must then close them.
    ///
    /// Only one caller gets true after the process has started, and only one after each outage.
    mutating func startCleaning() -> Bool {
        defer { mayHaveFormerSessions = false }
        return mayHaveFormerSessions
    }

    private func isSilent(at now: Instant) -> Bool { silenceLimit.map { now >= $0 } ?? false }

    private mutating func beginOutage(_ cause: String) {
        if outage == nil { outageCount += 1 }
        mayHaveFormerSessions = true
        outage = cause
    }
}
