internal import ClusterInterface
internal import JSONCoding

/// Decides whether a database may change its bucket; `docs/design/bucket.md` has the reasons.
///
/// A restored dump or a copied file has a different identity, so it is recognised as a copy. A promoted standby,
/// however, looks the same as a disk snapshot that runs beside the original. So in each new term (each new run of its
/// server), a database first watches the owner mark, and claims the bucket only if nobody renews the mark.
///
/// The wait is skipped if a process that was connected to the former owner has reconnected to this database. Running
/// processes switch to a promoted standby but never to a snapshot, so the reconnection shows that this database is not
/// a copy.
struct Ownership: Equatable, Sendable {
    /// The owner mark that a database found in a new term, and is watching to see whether anyone still renews it.
    struct Watch: Equatable, Sendable {
        var term: String
        /// When the watch began, by the clock of the database.
        var began: Int64
        var mark: OwnerMark
        /// The time since which the mark has been unchanged, by the clock of the database.
        var since: Int64
    }

    /// The next step after reading the mark.
    enum Step: Equatable {
        case stay(BucketRight)
        /// Renew the mark; the database is the owner even if the write fails.
        case renew(OwnerMark)
        /// Write the mark; the database is the owner only once the write has succeeded.
        case claim(OwnerMark)
    }

    /// The newest mark that this database has written, or has tried to write.
    private(set) var own: OwnerMark?
    private(set) var watch: Watch?
    /// Whether another database has renewed the mark while this one watched.
    private(set) var hasRival = false

    /// How much the clocks of two servers may differ, in milliseconds.
    private static let clockTolerance: Int64 = 10_000

    /// - Parameter text: The saved state as JSON, from ``BucketState/ownership``.
    init(_ text: String) {
        guard let json = try? JSONReader.read(Array(text.utf8)) else { return }
        own = json["own"].flatMap { OwnerMark($0) }
        hasRival = json["hasRival"] == .boolean(true)
        guard let term = json["term"]?.string, let began = json["began"]?.integer,
            let mark = json["watched"].flatMap({ OwnerMark($0) }),
            let since = json["since"]?.integer
        else { return }
        watch = Watch(term: term, began: began, mark: mark, since: since)
    }

    var text: String {
        let json: JSON = [
            "own": own?.json, "hasRival": hasRival, "term": watch?.term,
            "began": watch?.began, "watched": watch?.mark.json, "since": watch?.since,
        ]
        return json.text()
    }

    /// - Parameters:
    ///   - found: The mark in the bucket.
    ///   - fresh: A new mark with the identity and the current time of this database.
    ///   - former: The identity that the database had when this process last found it to be the owner.
    mutating func look(
        at found: OwnerMark?,
        as fresh: OwnerMark,
        after former: DatabaseIdentity? = nil
    ) -> Step {
        let database = fresh.database
        if hasRival { return .stay(.copy(.rival)) }
        if let own, own.database.origin != database.origin { return .stay(.copy(.otherDatabase)) }
        guard let found else { return .claim(write(fresh, after: nil)) }
        let generation = own?.generation ?? 0
        guard found.generation <= generation else { return .stay(.copy(.handedOver)) }
        if found.database == database || own?.database == database && found.generation < generation
        {
            watch = nil
            let age = abs(fresh.time - (own?.time ?? 0))
            guard age >= fresh.interval * 3 / 4 || found.formerStores != fresh.formerStores else {
                return .stay(.owner)
            }
            return .renew(write(fresh, after: found))
        }
        guard found.database.origin == database.origin || found.generation < generation else {
            return .stay(.copy(.otherDatabase))
        }
        return watch(found, as: fresh, isSuccessor: found.database == former)
    }

    /// Makes this database the owner at once, at an operator's request.
    mutating func takeOver(from found: OwnerMark?, as fresh: OwnerMark) -> OwnerMark {
        var mark = write(fresh, after: found)
        mark.generation += 1
        (own, watch, hasRival) = (mark, nil, false)
        return mark
    }

    /// Makes this database the next owner at an operator's request, unless the current owner turns out to be alive.
    mutating func succeed(_ found: OwnerMark?, as fresh: OwnerMark) {
        _ = takeOver(from: found, as: fresh)
        guard let found, fresh.time - found.time < found.silence else { return }
        own?.database.term = ""
        // The time that has already passed since the mark's last renewal counts towards the wait for ownership.
        let since = min(found.time, fresh.time)
        watch = Watch(term: fresh.database.term, began: fresh.time, mark: found, since: since)
    }

    private mutating func watch(_ found: OwnerMark, as fresh: OwnerMark, isSuccessor: Bool) -> Step
    {
        guard found.count <= (own?.count ?? 0) + found.toleratedLag else {
            return .stay(.copy(.behind))
        }
        let begun = Watch(
            term: fresh.database.term,
            began: fresh.time,
            mark: found,
            since: fresh.time
        )
        var watch = watch.flatMap { $0.term == begun.term ? $0 : nil } ?? begun
        // A changed mark proves that there is a rival only if it was written after the watch began. A renewal from this
        // database's former term may reach the bucket late, but has an earlier time.
        hasRival = found != watch.mark && found.time > watch.began + Self.clockTolerance
        if found != watch.mark || watch.since > fresh.time {
            (watch.mark, watch.since) = (found, fresh.time)
        }
        self.watch = watch
        if hasRival { return .stay(.copy(.rival)) }
        let left = watch.since + found.silence - fresh.time
        return left > 0 && !isSuccessor
            ? .stay(.waiting(milliseconds: left))
            : .claim(write(fresh, after: found, isOwner: false))
    }

    /// Records the next owner mark of this database, and returns it for the caller to upload to the bucket.
    ///
    /// - Parameters:
    ///   - fresh: A new mark with the identity and the current time of this database.
    ///   - found: The mark in the bucket.
    ///   - isOwner: Whether the database may act as the bucket's owner even if that upload fails.
    private mutating func write(
        _ fresh: OwnerMark,
        after found: OwnerMark?,
        isOwner: Bool = true
    ) -> OwnerMark {
        var mark = fresh
        mark.generation = max(own?.generation ?? 0, found?.generation ?? 0)
        mark.count = max(found?.count ?? 0, own?.count ?? 0) + 1
        own = mark
        if !isOwner { own?.database.term = "" }
        return mark
    }
}
