internal import ClusterInterface
internal import JSONCoding
internal import MetricsModel

/// A request to delete series or to undo a deletion, made by a database that is waiting to become the bucket's owner.
///
/// That database may turn out to be only a copy, so the request changes nothing by itself. If the database is lost
/// before it becomes the owner, a recovery asks the operator whether to apply the request.
struct UnconfirmedRequest: BucketDocument, Sendable, CustomStringConvertible {
    let deletion: SeriesDeletion
    /// Whether a recovery has undone `deletion` and brought its series back; false for a request to delete them.
    let isUndone: Bool
    /// The term of the owning database at the time of the request.
    ///
    /// A term is one run of one database server. If the owner is later still in this term, no restart or failover has
    /// happened, so the database that made the request was only a copy.
    let ownerTerm: String

    init(_ deletion: SeriesDeletion, isUndone: Bool, in state: BucketState) {
        self.deletion = deletion
        self.isUndone = isUndone
        ownerTerm = Ownership(state.ownership).watch?.mark.database.term ?? ""
    }

    init?(_ json: JSON) {
        guard let deletion = SeriesDeletion(json), case .boolean(let isUndone) = json["isUndone"],
            let ownerTerm = json["ownerTerm"]?.string
        else { return nil }
        self.deletion = deletion
        self.isUndone = isUndone
        self.ownerTerm = ownerTerm
    }

    var json: JSON { deletion.json.appending(["isUndone": isUndone, "ownerTerm": ownerTerm]) }

    var description: String {
        // Selectors are escaped as JSON, so that they cannot send control characters to the terminal.
        let series =
            deletion.selectors.isEmpty ? "all series" : deletion.json["selectors"]?.text() ?? ""
        let range = deletion.range
        let start =
            range.start <= 0 ? "the beginning" : CalendarDate.text(milliseconds: range.start)
        let end =
            range.end >= deletion.requestedAt
            ? "the end" : CalendarDate.text(milliseconds: range.end)
        return "tenant \(deletion.tenant): \(isUndone ? "bring back" : "delete") \(series) "
            + "from \(start) to \(end) (deletion of \(CalendarDate.text(milliseconds: deletion.requestedAt)))"
    }
}
