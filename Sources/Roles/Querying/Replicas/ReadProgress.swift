internal import ClusterInterface

/// Tracks which ingesters have answered a request, and whether the answers are complete.
///
/// Every acknowledged sample is stored in a write quorum of failure domains. So the answers have all samples as long as
/// fewer domains than that quorum are missing.
struct ReadProgress {
    enum Verdict: Equatable {
        /// Answers are still needed.
        case waiting
        /// The answers are complete, though some ingesters have not answered yet.
        case enough
        /// All ingesters have answered or failed, and the answers are complete.
        case complete
        /// Too many ingesters are missing, whatever the others answer.
        case incomplete
    }

    private let domains: [UInt32]
    private let tolerated: Int
    private var missing: Set<UInt32>
    private(set) var outstanding: Set<Int>

    init(_ readers: ReadSet) {
        domains = readers.members.map(\.domain)
        tolerated = readers.tolerated
        missing = Set(readers.missing.map(\.domain))
        outstanding = Set(readers.members.indices)
    }

    /// - Parameter member: The index of the member; only its first result counts.
    mutating func record(_ member: Int, hasAnswered: Bool) {
        guard outstanding.remove(member) != nil, !hasAnswered else { return }
        missing.insert(domains[member])
    }

    var verdict: Verdict {
        if missing.count > tolerated { return .incomplete }
        if outstanding.isEmpty { return .complete }
        let withoutThem = missing.union(outstanding.map { domains[$0] })
        return withoutThem.count <= tolerated ? .enough : .waiting
    }
}
