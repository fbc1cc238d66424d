internal import ClusterInterface
internal import HashRing
internal import Querying

/// Reports samples that are lost, or that have fewer copies than they should.
enum LossChecks {
    /// The maximum number of losses that are listed individually.
    private static let maximumListed = 10

    static func problems(_ losses: [DataLoss]) -> [Problem] {
        // Skip losses with the cause `objectsUnknown`, because `BucketChecks` reports them with a specific remedy.
        let losses = losses.filter { $0.cause != .objectsUnknown }
        let rest = losses.count - maximumListed
        let texts =
            losses.prefix(maximumListed).map { "Data loss \($0.number): \($0.sentence)." }
            + (rest > 0 ? ["There are \(rest) more losses."] : [])
        return texts.map { text in
            Problem(
                .critical,
                text,
                remedy: "Tell the tenants, and then run engram losses acknowledge NUMBER.",
                page: "docs/operation/operations.md#samples-are-lost"
            )
        }
    }

    static func problems(gapsOf members: [RingMember]) -> [Problem] {
        members.compactMap { member in
            guard let gap = member.gap else { return nil }
            return Problem(
                .warning,
                "\(member.instance) came back with a new, damaged or outdated log \(Words.span(milliseconds: gap.endAge)) ago, "
                    + "and counts as missing until all other ingesters have flushed.",
                remedy:
                    "This usually takes half a minute. If it lasts, start the ingesters that are dead, or see why flushes fail."
                    + (members.stalledTenantsNote.map { " " + $0 } ?? ""),
                page: "docs/operation/operations.md#one-ingester-is-gone"
            )
        }
    }
}
