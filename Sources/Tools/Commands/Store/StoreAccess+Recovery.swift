internal import Assembly
internal import BlockInspection
internal import ClusterInterface
internal import Compaction
internal import ConfigurationText
internal import Foundation
internal import Machine
internal import MetricsModel
internal import ObjectStorage
internal import Services
internal import Settings
internal import StorageSchema
internal import Synchronization

/// The recovery of the catalog from the bucket, for `engram blocks recover` and `engram restore`.
extension StoreAccess {
    /// Opens the store, creates its schema if the database is empty, and runs `body` with the store.
    ///
    /// A dry run creates neither the store nor its schema. If either is missing, the dry run uses an empty temporary
    /// store.
    static func openForRecovery(
        _ arguments: [String],
        isDryRun: Bool,
        _ body: (StoreAccess) async throws -> Void
    ) async throws {
        guard ServiceMain.load(.engram, arguments).settings.objects.bucket.url != nil else {
            throw CommandFailure("store.objects is not set, so there is no bucket to recover from")
        }
        let folder = FileManager.default.temporaryDirectory.appendingPathComponent(
            "engram-\(UUID().uuidString)"
        ).path
        defer { try? FileManager.default.removeItem(atPath: folder) }
        try await open(arguments, isNew: !isDryRun, standIn: isDryRun ? folder + "/engram.db" : nil)
        { access in
            try await access.prepareIfEmpty()
            try await body(access)
        }
    }

    /// Runs a recovery, and prints its result.
    ///
    /// - Throws: An error if the recovery fails, or if it skips objects that may contain samples.
    func recover(_ options: RecoveryOptions) async throws {
        // Check the catalog for lost rows first. The check compares row counts, so rows added by the recovery would
        // hide a loss.
        if !options.isDryRun { try await database.checkCatalog(onlyIfDue: false) }
        let line = Mutex(ProgressLine())
        let recovery = CatalogRecovery(
            try await requiredBucket(),
            store: database,
            workers: WorkerThreads(count: 1),
            settings: settings.roles.compactor,
            deletions: .parsing(storeSamples: nil),
            options: options
        ) {
            line.withLock { $0.clear() }
            try await awaitLossWarnings()
        }
        let report: RecoveryReport
        do {
            defer { line.withLock { $0.clear() } }
            report = try await recovery.run { done, subject in
                line.withLock { $0.show(done, subject) }
            }
        }
        for text in report.lines(options) { print(text) }
        if !options.isDryRun {
            if let right = report.right, right != .owner { print("\(NotOwner(right))") }
            try await describeObjects()
        }
        let problems = report.problems(options)
        if !problems.isEmpty { throw CommandFailure(problems.joined(separator: "\n")) }
    }
}

extension RecoveryReport {
    fileprivate func lines(_ options: RecoveryOptions) -> [String] {
        let would = options.isDryRun ? "would be " : ""
        let span = times.map {
            ", from \(CalendarDate.text(milliseconds: $0.start)) to \(CalendarDate.text(milliseconds: $0.end))"
        }
        let deletions =
            options.undoesDeletions
            ? "undone, as far as the bucket still has the deleted samples" : "taken from the bucket"
        let rewritten =
            options.isDryRun
            ? "would be searched for deleted series" : "written again without deleted series"
        let lines: [(isShown: Bool, text: String)] = [
            (
                adoptedStore != nil,
                "the objects of the store \(adoptedStore ?? "") \(would.isEmpty ? "are " : would)adopted"
            ),
            (
                true,
                "\(entered.count.of("block")) (\(entered.size) bytes) \(would)entered\(span ?? "")"
            ),
            (deletionCount > 0, "\(deletionCount.of("deletion request")) \(would)\(deletions)"),
            (rewrittenCount > 0, "\(rewrittenCount.of("block")) \(rewritten)"),
            (
                replacedCount > 0,
                "\(replacedCount.of("block")) of the catalog \(would)replaced by later ones"
            ),
            (
                releasedCount > 0,
                "\(releasedCount.of("object")) \(would)released, to be removed after objects.removeAfter"
            ),
            (
                adoptedStore != nil,
                "the bucket lacks the blocks that were still in the other database, so a loss \(would.isEmpty ? "is " : would)recorded; see engram losses"
            ),
            (
                entered.count > 0,
                "limits are not recovered: check each tenant's retention within limits.retentionChangeDelay, or these samples may expire"
            ),
        ]
        return lines.filter(\.isShown).map(\.text) + skippedRetentions
    }

    fileprivate func problems(_ options: RecoveryOptions) -> [String] {
        var problems = failures
        if refusedCount > 0 {
            problems.append(
                "the bucket keeps \(refusedCount.of("object")) that the database refuses; correct the error, and repeat the command"
            )
        }
        if failedCount > refusedCount {
            problems.append(
                "\((failedCount - refusedCount).of("object")) cannot be entered; put them back, or give them up with --undescribed discard"
            )
        }
        if missingCount > 0 {
            problems.append(
                "the bucket lacks the objects of \(missingCount.of("block")), so queries of their times fail; list them with "
                    + "engram blocks verify, put them back or drop them, and repeat the recovery"
            )
        }
        if undescribedCount > 0 {
            problems.append(
                "the bucket has \(undescribedCount.of("object")) without a description, from an earlier version or an "
                    + "unfinished upload; run engram blocks recover with --undescribed enter, which may bring back series "
                    + "that an earlier version has deleted, or with --undescribed discard"
            )
        }
        if !otherStores.isEmpty, options.source == .predecessor {
            problems.append(
                "the bucket also has objects of other databases; to enter them, run engram blocks recover with --adopt "
                    + otherStores.joined(separator: " or ")
            )
        }
        return problems
    }
}
