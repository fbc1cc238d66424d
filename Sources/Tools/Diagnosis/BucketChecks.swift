internal import ClusterInterface
internal import Compaction
internal import MetricsModel

/// Finds problems with the bucket, and with the moves of blocks into it.
enum BucketChecks {
    private static let page = "docs/operation/objects.md#failures"

    /// The time without a sweep that counts as a problem, in milliseconds; sweeps are at most a day apart.
    private static let sweepPatience: Int64 = 3 * 86_400_000

    /// The maximum number of pages of the bucket's listing that are searched for objects unknown to the catalog.
    ///
    /// A page has 1000 keys. Objects beyond these pages are left for a sweep to find.
    private static let listedPages = 20

    /// Returns the problems that the database shows, plus those found by probing the bucket if one is configured.
    static func problems(_ state: BucketState, asking bucket: ManagedBucket?) async -> [Problem] {
        var (problems, state) = ([Problem](), state)
        do {
            if let bucket {
                try await state.check(bucket.objects)
                problems = await self.problems(changing: bucket, &state)
            }
        } catch {
            problems.append(
                Problem(
                    .critical,
                    "Moved blocks cannot be read: \(error).",
                    remedy:
                        "Bring the bucket back, or correct its settings. Writes and recent data are not affected.",
                    page: page
                )
            )
        }
        return problems + self.problems(state)
    }

    /// Checks that the database owns the bucket and can write to it, and updates the count of unknown objects.
    private static func problems(
        changing bucket: ManagedBucket,
        _ state: inout BucketState
    ) async -> [Problem] {
        guard !bucket.settings.isReadOnly else { return [] }
        do {
            let unknown = try await BucketSurvey.unknownObjects(in: bucket, pages: listedPages)
            state.unknownCount = max(state.unknownCount, unknown.count)
            let right = try await BucketOwner(bucket).right(in: state)
            if case .copy(let reason) = right {
                return [
                    Problem(
                        .warning,
                        "The bucket \(bucket.objects.location) belongs to another database, because \(reason.rawValue).",
                        remedy:
                            "No block moves and no object is removed. After a restore, run engram blocks recover; after "
                            + "a move, engram blocks take-over. In a copy, set objects.move and objects.remove to false.",
                        page: "docs/operation/objects.md#the-owner"
                    )
                ]
            }
            if right == .owner, bucket.settings.movesBlocks {
                try await BlockUploader(bucket).probe(state.keys)
            }
            return []
        } catch {
            return [
                Problem(
                    .critical,
                    "No block can move into the bucket: \(error).",
                    remedy:
                        "Correct objects.endpoint or the permissions, or make room in the bucket.",
                    page: page
                )
            ]
        }
    }

    static func problems(_ state: BucketState) -> [Problem] {
        var problems: [Problem] = []
        if state.unknownCount > 0 {
            problems.append(
                Problem(
                    .critical,
                    "The bucket has \(Words.count(state.unknownCount, "object")) that the catalog has never known.",
                    remedy:
                        "Queries may lack samples, or show deleted ones. Run engram blocks recover, first with --dry-run.",
                    page: "docs/operation/backup.md#recover-from-the-bucket"
                )
            )
        }
        guard state.movedBlock != nil else { return problems }
        if let block = state.damagedBlocks.first {
            problems.append(
                Problem(
                    .critical,
                    "The bucket \(state.location) has \(Words.count(state.damagedBlocks.count, "object")) that failed "
                        + "the last check, such as that of block \(block.id) of tenant \(block.tenant).",
                    remedy: "Put them back or drop their blocks, and run engram blocks sweep.",
                    page: page
                )
            )
        }
        if state.missingCount > 0 {
            problems.append(
                Problem(
                    .critical,
                    "The bucket \(state.location) lacks \(Words.count(state.missingCount, "object")) "
                        + "that the catalog names, such as \(state.missingExample).",
                    remedy:
                        "engram blocks verify names all. Put them back or drop their blocks, and run engram blocks sweep.",
                    page: page
                )
            )
        }
        if state.isMovedBack {
            problems.append(
                Problem(
                    .warning,
                    "Moving back has not finished: blocks are still in the bucket \(state.location).",
                    remedy: "Run engram blocks move-back again, unless it is at work.",
                    page: "docs/operation/objects.md#move-back"
                )
            )
        }
        if let age = state.sweepFinishedAge, age > sweepPatience {
            problems.append(
                Problem(
                    .warning,
                    "No sweep of the bucket has finished for \(Words.span(milliseconds: age)), so no object is removed.",
                    remedy: "engram blocks sweep shows the error.",
                    page: page
                )
            )
        }
        return problems
    }

    /// The problems that the metrics of a process show.
    static func problems(_ report: ProcessReport) -> [Problem] {
        var problems: [Problem] = []
        if report.metrics["engram_objects_up"] == 0 {
            problems.append(
                Problem(
                    .critical,
                    "\(report.name) cannot read the bucket, so queries of old data fail.",
                    remedy:
                        "Its log says why: the bucket is away or refuses, or store.objects does not name it.",
                    page: page
                )
            )
        }
        if let count = report.metrics["engram_objects_overdue_blocks"], count > 0 {
            problems.append(
                Problem(
                    .warning,
                    "\(report.name) is behind with moving \(Words.count(Words.whole(count), "block")) into the bucket.",
                    remedy:
                        "Look for failed moves in its log. If there are none, wait, or run more compactors.",
                    page: page
                )
            )
        }
        return problems
    }
}
