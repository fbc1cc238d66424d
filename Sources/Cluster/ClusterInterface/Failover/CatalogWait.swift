/// Decides whether queries may rely on the catalog, which may lack blocks at the beginning of a term.
///
/// A term begins with each restart, failover or restore of the database; see ``StoreHistory``. Queries then wait
/// briefly until the ingesters have checked that the catalog lists their blocks. If commits are known to be lost,
/// queries do not use the catalog until each ingester has stored its blocks again, or until ``StoreFollower`` stops
/// waiting for that ingester.
struct CatalogWait {
    enum Verdict: Equatable {
        case usable
        /// The check of the catalog is still running, so the caller should ask again soon.
        case checking
        /// This process has not found out yet whether commits were lost.
        case unknown
        /// Blocks may be missing until these ingesters have stored them again.
        case incomplete(waitingFor: [String])
    }

    /// How long queries wait for ingesters in a new term, in milliseconds.
    static let patience: Int64 = 5000

    /// The newest term that this process has seen, and the process uptime when it first saw that term.
    private var seen: (term: String, at: Int64)?
    /// The term of the last ``StoreStatus`` that this process has read.
    private var checkedTerm: String?
    private var waiting: [StoreStatus.Unchecked] = []
    /// The ingesters whose last blocks may be missing because a standby was promoted; queries proceed with a warning.
    private(set) var doubtful: [String] = []
    /// The term in which the database refused the status query, and the cause, such as a missing grant.
    private(set) var refusal: (term: String?, cause: String)?

    /// - Parameter unchecked: The ingesters that have not checked the catalog yet, except those that this process has
    ///   given up waiting for.
    mutating func note(_ status: StoreStatus, waitingFor unchecked: [StoreStatus.Unchecked]) {
        checkedTerm = status.mark.term
        refusal = nil
        doubtful = unchecked.filter { $0.isDoubtful && !$0.wentBack }.map(\.instance)
        waiting = unchecked.filter {
            $0.wentBack || !$0.cannotTell && status.now - $0.since < Self.patience
        }
    }

    /// Records that the database refused the status query, so that queries proceed with a warning.
    ///
    /// It does nothing if a status was already received for the term.
    mutating func noteRefusal(in term: String?, cause: String) {
        if term != checkedTerm { refusal = (term, cause) }
    }

    /// - Parameter uptime: The time of a monotonic clock, in milliseconds.
    mutating func verdict(in term: String, at uptime: Int64) -> Verdict {
        if seen?.term != term { seen = (term, uptime) }
        if isSettled(in: term) { return .usable }
        if let seen, uptime - seen.at < Self.patience { return .checking }
        guard checkedTerm == term || refusal?.term == term else { return .unknown }
        let needed = waiting.filter(\.wentBack).map(\.instance)
        return needed.isEmpty ? .usable : .incomplete(waitingFor: needed)
    }

    /// Whether the ``StoreStatus`` has been read in `term`, and queries have no ingester to wait for.
    func isSettled(in term: String) -> Bool { checkedTerm == term && waiting.isEmpty }
}
