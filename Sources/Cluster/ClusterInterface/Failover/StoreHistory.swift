public import MetricsModel

/// The record by which processes detect that a database has been rolled back; see `docs/design/failover.md`.
///
/// A *term* is one run of one server on one copy of the data. A restart, a failover and a restore each begin a new one,
/// and commits are lost only then. The database records the progress of each term.
///
/// Every call throws ``StoreError``.
public protocol StoreHistory: Sendable {
    /// The term of the database server that this process uses; nil before the process's first transaction.
    ///
    /// The value is updated before the first transaction of a new term returns.
    var currentTerm: String? { get }

    /// The state of the current term.
    ///
    /// The first call that any process makes in a term records the term, and lists all ring members as unchecked.
    func status(advancing: StoreStatus.Advance) async throws -> StoreStatus

    /// The ``StoreMark/progress`` of each term; a term that the database does not know is omitted.
    func progress(ofTerms terms: [String]) async throws -> [String: Int64]

    /// Notes that commits were lost, so that queries wait for the unchecked ingesters.
    ///
    /// The first call in a term also advances the sequences that number leases, deletions, limits and rules, so that
    /// numbers from the lost commits are not used again. Each call restarts the wait for the ingesters.
    func noteWentBack() async throws

    /// Records that an ingester has checked the catalog, so that queries stop waiting for it.
    ///
    /// Nothing happens if `term` is no longer the current term.
    ///
    /// - Parameter isComplete: Whether the database is known to have all blocks that the ingester has flushed. If
    ///   false, the ingester stays in ``StoreStatus/unchecked`` with `cannotTell` set.
    func noteChecked(_ instance: String, in term: String, isComplete: Bool) async throws

    /// Returns those of `ids` that the catalog lists neither as live nor as retired blocks.
    func absentBlocks(_ ids: [BlockID], of tenant: TenantID) async throws -> [BlockID]

    /// The deletions of all tenants that were requested since a time, newest first.
    func deletions(requestedSince time: Int64, limit: Int) async throws -> [SeriesDeletion]

    /// Commits a lost deletion request again, with a new number and its original request time.
    ///
    /// It also records a possible ``DataLoss``, because the second run also deletes samples that were written after the
    /// first run.
    ///
    /// - Returns: false if the database already has the request, or if an operator has restored the database since the
    ///   request was made.
    func orderAgain(_ deletion: SeriesDeletion) async throws -> Bool
}

/// A point in the history of a database.
///
/// A database that has reached a mark contains everything that was committed in the same term before the mark was made.
public struct StoreMark: Sendable, Equatable {
    public var term: String
    /// The position within the term, which only grows.
    ///
    /// It is roughly the database's time, in milliseconds since the Unix epoch.
    public var progress: Int64

    public init(term: String, progress: Int64) {
        self.term = term
        self.progress = progress
    }

    /// Whether a database has reached this mark.
    ///
    /// - Parameter terms: The progress of each term in that database.
    public func isReached(by terms: [String: Int64]) -> Bool { terms[term] ?? .min >= progress }
}

/// The state of a database's current term.
///
/// Times are read from the database's clock, in milliseconds since the Unix epoch.
public struct StoreStatus: Sendable, Equatable {
    /// Selects when ``StoreHistory/status(advancing:)`` advances the progress of the term.
    public enum Advance: Sendable {
        case never
        /// The progress is advanced if it is more than a second old.
        case ifOld
        case always
    }

    /// An ingester that has not yet checked that the database still has the blocks that it flushed in earlier terms.
    public struct Unchecked: Sendable, Equatable {
        public var instance: String
        /// The time range of the samples that the ingester may have flushed after ``reached``.
        public var range: TimeRange
        /// The ``StoreMark/progress`` of the previous term at the time when the ingester was listed as unchecked.
        ///
        /// If the database's clock has been set back, the value is lowered to just below the new term's first mark.
        public var reached: Int64
        /// When the ingester was listed as unchecked, or when a process last recorded that commits were lost.
        public var since: Int64
        /// Whether commits are known to be lost.
        public var wentBack: Bool
        /// Whether the ingester does not know what it has flushed, because its disk is new or damaged.
        public var cannotTell: Bool
        /// Whether a standby was promoted since the ingester's last check, so that commits may have been lost
        /// unnoticed.
        package var isDoubtful = false
        /// Whether the ring no longer lists the ingester.
        package var hasLeftRing = false

        public init(
            instance: String,
            range: TimeRange,
            reached: Int64,
            since: Int64,
            wentBack: Bool = false,
            cannotTell: Bool = false
        ) {
            self.instance = instance
            self.range = range
            self.reached = reached
            self.since = since
            self.wentBack = wentBack
            self.cannotTell = cannotTell
        }
    }

    public var mark: StoreMark
    /// Whether the call that returned this status has advanced the term's progress to ``mark``.
    public var isMarkNew: Bool
    public var now: Int64
    /// When a process first noted that this term lacks commits of an earlier one; nil if none has.
    public var wentBackAt: Int64?
    /// A deletion request number that is lower than the number of every pending request of any tenant.
    ///
    /// It is the number of the oldest pending request minus one. If no request is pending, it is the number of the
    /// newest request.
    public var deletionsSeen: Int64
    /// The unchecked ingesters, ordered by instance.
    public var unchecked: [Unchecked]

    public init(
        mark: StoreMark,
        isMarkNew: Bool,
        now: Int64,
        wentBackAt: Int64? = nil,
        deletionsSeen: Int64 = 0,
        unchecked: [Unchecked] = []
    ) {
        self.mark = mark
        self.isMarkNew = isMarkNew
        self.now = now
        self.wentBackAt = wentBackAt
        self.deletionsSeen = deletionsSeen
        self.unchecked = unchecked
    }
}
