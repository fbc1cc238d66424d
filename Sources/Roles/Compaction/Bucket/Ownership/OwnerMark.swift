internal import ClusterInterface
internal import JSONCoding

/// The object in the bucket that names the database that may change the bucket; the owner renews it regularly.
struct OwnerMark: BucketDocument, Equatable, Sendable {
    var database: DatabaseIdentity
    /// A counter that grows when an operator hands the bucket over.
    var generation: Int64 = 0
    /// A counter that grows with each renewal.
    var count: Int64 = 0
    /// Milliseconds between two renewals.
    var interval: Int64
    /// When it was written, in milliseconds since the Unix epoch by the clock of its database.
    var time: Int64
    /// The key prefixes that the owner used before or has recovered blocks from; see ``ObjectKeys/formerStores``.
    var formerStores: [String] = []

    init(_ state: BucketState, interval: Int64) {
        database = state.database
        self.interval = interval
        time = state.now
        formerStores = state.keys.formerStores
    }

    init?(_ json: JSON) {
        let numbers = ["generation", "count", "interval", "time"].compactMap { json[$0]?.integer }
        guard let origin = json["origin"]?.string, let term = json["term"]?.string,
            let formerStores = json["formerStores"]?.strings, numbers.count == 4,
            numbers.allSatisfy({ $0 >= 0 && $0 < 1 << 60 })
        else { return nil }
        database = DatabaseIdentity(origin: origin, term: term)
        (generation, count, interval, time) = (numbers[0], numbers[1], numbers[2], numbers[3])
        self.formerStores = formerStores
    }

    var json: JSON {
        [
            "origin": database.origin, "term": database.term, "generation": generation,
            "count": count, "interval": interval, "time": time, "formerStores": formerStores,
        ]
    }

    /// The number of milliseconds without a renewal after which the mark's owner counts as gone.
    var silence: Int64 { max(30_000, 4 * interval) }

    /// The maximum number of renewals of this mark that a database may have missed and still become the owner after a
    /// failover.
    ///
    /// It is the number of renewals in 15 minutes, but at least 3.
    var toleratedLag: Int64 { max(3, 900_000 / max(1, interval)) }
}
