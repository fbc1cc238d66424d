internal import ArgumentParser
internal import BlockInspection
internal import ClusterInterface
internal import Compaction
internal import Machine
internal import MetricsModel
internal import StorageSchema

extension BlocksCommand {
    /// `engram blocks move`.
    struct Move: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            abstract: "Move all blocks that are due into the bucket, once.",
            discussion: """
                Servers do this continuously. After move-back, they move no blocks until you run \
                this command. With a store in an SQLite file, stop engram first.
                """
        )

        @OptionGroup(visibility: .private) private var others: NoOptions
        @OptionGroup var flags: ConfigurationFlags

        func run() async throws {
            try await StoreAccess.open(flags.arguments, compacts: true) { access in
                let bucket = try await access.requiredBucket()
                guard bucket.settings.movesBlocks else {
                    throw CommandFailure("objects.move is false")
                }
                let (store, uploader) = (access.database, BlockUploader(bucket))
                try await BucketOwner(bucket).require()
                try await uploader.probe(store.objectCatalog.state().keys)
                if try await store.objectCatalog.state().isMovedBack {
                    try await store.objectCatalog.setMovedBack(false)
                    print("blocks were moved back; servers move them again from now on")
                }
                let end = bucket.settings.dueEnd(at: SystemClock.now())
                var progress = MoveProgress(of: try await store.totalToMove(endingBy: end))
                let report = try await BlockMover(uploader).moveDueBlocks { progress.show($0) }
                try await access.describeObjects()
                try progress.end(
                    report,
                    "into the bucket",
                    left: await store.totalToMove(endingBy: end)
                )
            }
        }
    }

    /// `engram blocks move-back`.
    struct MoveBack: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "move-back",
            abstract: "Bring the bytes of all blocks back from the bucket into the database.",
            discussion: """
                Checks each block, and can be stopped and repeated. Once it has started, no server \
                moves blocks until you run engram blocks move. With a store in an SQLite file, \
                stop engram first.
                """
        )

        @OptionGroup(visibility: .private) private var others: NoOptions
        @OptionGroup var flags: ConfigurationFlags

        func run() async throws {
            try await StoreAccess.open(flags.arguments, compacts: true) { access in
                let mover = BlockMover(BlockUploader(try await access.requiredBucket()))
                var progress = MoveProgress(of: try await access.database.movedTotal())
                let report = try await mover.moveAllBack { progress.show($0) }
                defer { print("no block moves into the bucket until you run engram blocks move") }
                try progress.end(report, "back", left: await access.database.movedTotal())
            }
        }
    }

    /// `engram blocks sweep`.
    struct Sweep: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            abstract: "Compare the bucket with the catalog, and remove objects that are due.",
            discussion: """
                Servers do this once a day. The exit status is 1 if an object is lost or damaged, \
                if the bucket has an object that was never in the catalog, or if another database \
                owns the bucket.
                """
        )

        @OptionGroup(visibility: .private) private var others: NoOptions
        @OptionGroup var flags: ConfigurationFlags

        func run() async throws {
            try await StoreAccess.open(flags.arguments) { access in
                let bucket = try await access.requiredBucket()
                guard !bucket.settings.isReadOnly else {
                    throw CommandFailure(
                        "objects.move and objects.remove are false, so the bucket is only read"
                    )
                }
                guard let report = try await BucketSweep(bucket).run(onlyIfDue: false) else {
                    throw CommandFailure("another process sweeps the bucket; try again later")
                }
                if report.isRestarted { print(BucketSweep.Report.restartReason) }
                print(
                    "\(report.listed.of("object")), \(report.unnamed) unnamed, "
                        + "\(report.removed) removed, \(report.result.missingCount) missing"
                )
                do {
                    try await access.describeObjects()
                } catch let error as ObjectStoreError {
                    // `describeObjects()` writes recovery metadata to the bucket, which fails if the bucket is full.
                    // Only print a warning: the sweep is what frees space, so a full bucket must not make it fail.
                    printError("Warning: objects cannot be described: \(error)\n")
                }
                let problems = Self.problems(
                    report,
                    try await ObjectCheck(bucket).checkDamagedObjects()
                )
                if !problems.isEmpty { throw CommandFailure(problems.joined(separator: "\n")) }
            }
        }

        private static func problems(
            _ report: BucketSweep.Report,
            _ damage: [ObjectCheck.Damage]
        ) -> [String] {
            var problems: [String] = []
            if report.result.missingCount > 0 {
                problems.append("the bucket lacks objects, such as \(report.result.missingExample)")
            } else if let first = damage.first {
                problems.append(
                    "the bucket has \(damage.count.of("damaged object")): \(first.cause)"
                )
            }
            if report.result.unknown.count > 0 {
                problems.append(
                    "the bucket has \(report.result.unknown.count.of("object")) that the catalog has never known; "
                        + "engram blocks recover --dry-run says what they are"
                )
            }
            if report.right != .owner { problems.append("\(NotOwner(report.right))") }
            return problems
        }
    }

    /// `engram blocks take-over`.
    struct TakeOver: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "take-over",
            abstract: "Make this database the owner of the bucket.",
            discussion: """
                Only the owner moves blocks and removes objects, so the former owner stops doing \
                both. Use this command after you have moved the database. Never use it on a copy \
                while the original database is still in use.
                """
        )

        @OptionGroup(visibility: .private) private var others: NoOptions
        @OptionGroup var flags: ConfigurationFlags

        func run() async throws {
            try await StoreAccess.open(flags.arguments) { access in
                let bucket = try await access.requiredBucket()
                guard !bucket.settings.isReadOnly else {
                    throw CommandFailure(
                        "objects.move and objects.remove are false, so the bucket is only read"
                    )
                }
                if let failure = try await BucketOwner(bucket).takeOver() {
                    printError("Warning: a former owner cannot learn of it yet: \(failure)\n")
                }
                print("this database owns the bucket \(bucket.objects.location)")
            }
        }
    }

    /// Rejects the options of other subcommands, which the parent command `blocks` would otherwise silently accept.
    struct NoOptions: ParsableArguments {
        @OptionGroup var selection: Selection
        @OptionGroup var format: Format
        @OptionGroup var content: Content

        func validate() throws {
            guard selection.selector != BlockSelector() || format.json || content.directory else {
                return
            }
            throw ValidationError(
                "move, move-back, sweep and take-over work on all blocks, and have no such option"
            )
        }
    }
}

/// Shows the progress of `move` and `move-back`.
private struct MoveProgress {
    private let total: BlockTotal
    private var done = BlockTotal()
    private var line = ProgressLine()

    init(of total: BlockTotal) { self.total = total }

    mutating func show(_ event: BlockMover.Event) {
        switch event {
        case .moved(let block): done.add(block)
        case .failed(let block, let cause):
            done.add(block)
            line.clear()
            StandardError.write("Error: block \(block.id) of tenant \(block.tenant): \(cause)\n")
        }
        let subject = "\(done.count) of \(total.count.of("block"))"
        line.show(Double(done.size) / Double(max(1, total.size)), subject)
    }

    /// - Parameter left: The count and size of the blocks that were due to move but were not moved.
    mutating func end(_ report: BlockMover.Report, _ direction: String, left: BlockTotal) throws {
        line.clear()
        print("\(report.moved.count.of("block")) (\(report.moved.size) bytes) moved \(direction)")
        if left.count > report.failedCount {
            print("other processes work on \((left.count - report.failedCount).of("block"))")
        }
        if report.failedCount > 0 { throw ArgumentParser.ExitCode.failure }
    }
}
