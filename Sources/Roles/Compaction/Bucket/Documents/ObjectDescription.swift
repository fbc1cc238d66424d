internal import ClusterInterface
internal import JSONCoding
internal import MetricsModel

/// The fields of a block's catalog row that cannot be derived from its bytes.
struct ObjectDescription: BucketDocument, Equatable {
    let tenant: TenantID
    let level: Int
    /// The names of the deletion requests that overlap the block and no longer have to be applied to it.
    ///
    /// Names are stored instead of numbers, because a restored or new database reuses numbers for other requests.
    let seenDeletions: [String]

    /// - Parameter deletions: The tenant's deletion requests; the list must include all that overlap the block.
    init(of block: BlockRecord, deletions: [SeriesDeletion]) {
        tenant = block.tenant
        level = block.level
        seenDeletions = deletions.filter {
            $0.number <= block.deletionsSeen && $0.range.overlaps(block.range)
        }.map(\.name)
    }

    /// Creates a default description for an object that has none.
    ///
    /// It lists no deletion request as applied, so every request still has to be applied to the object.
    init(guessing tenant: TenantID) {
        self.tenant = tenant
        level = CompactionPlan.dayLevel
        seenDeletions = []
    }

    init?(_ json: JSON) {
        guard let name = json["tenant"]?.string, let tenant = try? TenantID(name),
            let level = json["level"]?.integer,
            (0...Int64(CompactionPlan.dayLevel)).contains(level),
            let seen = json["seenDeletions"]?.strings
        else { return nil }
        self.tenant = tenant
        self.level = Int(level)
        seenDeletions = seen
    }

    var json: JSON { ["tenant": tenant.name, "level": level, "seenDeletions": seenDeletions] }
}

/// A document that marks an object as retired: the object's samples are in other objects, were deleted, or have
/// expired.
struct RetirementMark: BucketDocument, Equatable {
    /// The keys of the objects that covered the marked object's time range when it was retired.
    let successors: [String]

    init(successors: [String]) { self.successors = successors }

    init?(_ json: JSON) {
        guard let successors = json["replacedBy"]?.strings else { return nil }
        self.successors = successors
    }

    var json: JSON { ["replacedBy": successors] }
}

extension SeriesDeletion: BucketDocument {
    init?(_ json: JSON) {
        guard let name = json["tenant"]?.string, let tenant = try? TenantID(name),
            let selectors = json["selectors"]?.strings, let start = json["start"]?.integer,
            let end = json["end"]?.integer, start < end, let time = json["requestedAt"]?.integer
        else { return nil }
        self.init(
            tenant: tenant,
            number: 0,
            selectors: selectors,
            range: TimeRange(start: start, end: end),
            phase: .done,
            requestedAt: time
        )
    }

    var json: JSON {
        [
            "tenant": tenant.name, "selectors": selectors, "start": range.start, "end": range.end,
            "requestedAt": requestedAt,
        ]
    }
}
