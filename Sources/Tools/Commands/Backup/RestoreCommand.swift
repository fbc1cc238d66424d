internal import ArgumentParser
internal import Assembly
internal import ClusterInterface
internal import Compaction
internal import ConfigurationText
internal import EmbeddedStorage
internal import HashRing
internal import Machine
internal import MetricsModel
internal import Querying
internal import Services
internal import Settings
internal import StorageSchema

/// `engram restore`.
struct RestoreCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "restore",
        abstract: "Restore a backup, or prepare a restored PostgreSQL for use.",
        discussion: """
            Given a directory that engram backup wrote, the command verifies the files and puts \
            them into the data directory. Stop engram first.

            With PostgreSQL, restore the database first, and then run the command without a \
            directory, as the owner of the tables. It updates the schema and removes ingesters \
            that are not running.

            In both cases, blocks that have moved to a bucket since the backup are then added to \
            the catalog, as with engram blocks recover.
            """
    )

    static let retentionAdvice =
        "the restored retention may be outdated; check it within limits.retentionChangeDelay, after which samples expire again"

    @Argument(help: "A directory that engram backup has written.", completion: .directory)
    var directory: String?

    @Flag(help: "Only verify the directory.")
    var dryRun = false

    @Flag(help: "Set aside the data that is in the data directory.")
    var force = false

    @Flag(help: "Do not repeat deletions that are recorded in the bucket but not in the backup.")
    var undoDeletions = false

    @OptionGroup var replication: RingCommand.Replication
    @OptionGroup var heartbeat: HeartbeatOption
    @OptionGroup var flags: ConfigurationFlags

    func validate() throws {
        if directory == nil, dryRun || force {
            throw ValidationError("--dry-run and --force need a directory")
        }
    }

    func run() async throws {
        guard let directory else {
            return try await StoreAccess.open(flags.arguments, prepareServer)
        }
        let manifest = try BackupManifest(in: directory)
        let time = CalendarDate.text(milliseconds: manifest.time)
        guard !dryRun else {
            try FileRestore.verify(manifest, in: directory) { _ in nil }
            return print("\(directory) has the state of \(time), and is intact")
        }
        let settings = ServiceMain.load(.engram, flags.arguments).settings
        guard case .sqlite(let path) = settings.store.url else {
            throw CommandFailure(
                "a directory can be restored only into an SQLite file, and store.url names PostgreSQL"
            )
        }
        let log = settings.roles.directory + "/" + BackupManifest.logFolder
        let restore = FileRestore(
            folder: directory,
            manifest: manifest,
            path: path,
            logDirectory: log
        )
        var notices: [String] = []
        let replaced = try await restore.run(replaces: force) { store, formerDatabase in
            try await store.migrate()
            if try await store.restartRetentionDelays() { notices.append(Self.retentionAdvice) }
            let since = TimeRange(start: manifest.time, end: max(manifest.time, SystemClock.now()))
            let loss = DataLoss(arrivedIn: since, cause: .databaseWentBack)
            try await store.record(loss)
            notices.append("\(loss.sentence); see engram losses")
            notices += try await repeatRevocations(of: formerDatabase, in: store)
        }
        print("the state of \(time) is restored into \(settings.roles.directory)")
        if !replaced.isEmpty { print("the former data is in \(replaced.joined(separator: ", "))") }
        for notice in notices { print(notice) }
        try await StoreAccess.open(flags.arguments, compacts: true) {
            try await recover($0, from: .none)
        }
    }

    /// Revokes the access tokens that are in the backup but no longer in the database that is being replaced.
    ///
    /// - Returns: Messages for the operator.
    private func repeatRevocations(
        of replaced: String?,
        in store: EmbeddedStore
    ) async throws -> [String] {
        guard let restored = try await store.accessTokens(changedSince: nil),
            !restored.tokens.isEmpty
        else { return [] }
        let advice = "revoke again the access tokens that were revoked after the backup"
        guard let replaced else { return ["there is no former database; \(advice)"] }
        let cluster = try await store.clusterID()
        let kept: [String]?
        do {
            kept = try EmbeddedStore.accessTokenIDs(
                in: replaced,
                of: cluster,
                after: restored.version
            )
        } catch {
            return ["the former database cannot be read (\(error)); \(advice)"]
        }
        guard let kept else { return [] }
        let revoked = restored.tokens.map(\.definition.id).filter { !kept.contains($0) }
        for id in revoked { _ = try await store.revokeAccessToken(id) }
        return revoked.map {
            "access token \($0) is revoked, because the former database no longer had it"
        }
    }

    private func prepareServer(_ access: StoreAccess) async throws {
        guard case .postgres = access.url else {
            throw CommandFailure(
                "name the directory of a backup, or the restored PostgreSQL with --store-url"
            )
        }
        let isNew = try await access.database.schemaVersion() == 0
        _ = try await access.migrate()
        // Accept the restore first. Until then, ingesters that have seen a later state of the database refuse to use
        // it, and so send no heartbeats.
        try await RingCommand.acceptAsRestored(access)
        let members = try await settledMembers(access)
        if members.isEmpty, !isNew {
            // The restored ring is empty, so there is no ingester that could report which blocks were stored after the
            // backup.
            let loss = DataLoss(ofUnknownBlocksBefore: SystemClock.now())
            try await access.database.record(loss)
            print("\(loss.sentence); see engram losses")
        }
        let dead = members.filter { $0.heartbeatAge > heartbeat.timeout }
        try await RingCommand.remove(dead, among: members, access, heartbeat, replication.copies)
        try await access.database.checkCatalog(onlyIfDue: false)
        for loss in try await access.losses()
        where loss.cause == .catalogIncomplete && !loss.isAcknowledged {
            print("\(loss.sentence); see engram losses")
        }
        try await recover(access, from: isNew ? .predecessor : .none)
    }

    /// Waits until each ingester in the backup's ring either has sent a heartbeat or counts as dead.
    private func settledMembers(_ access: StoreAccess) async throws -> [RingMember] {
        var line = ProgressLine()
        defer { line.clear() }
        let began = ContinuousClock.now
        while true {
            let waited = Int64((.now - began) / .milliseconds(1))
            let members = try await access.store.members()
            // Wait for a new heartbeat from each member, instead of judging by the stored one. Even a live ingester's
            // last heartbeat may be old, because the ingester refused to use this database until the restore was
            // accepted.
            let open = members.filter { $0.heartbeatAge >= waited }
            guard !open.isEmpty, waited <= heartbeat.timeout else { return members }
            line.show(
                Double(waited) / Double(heartbeat.timeout),
                "waiting for heartbeats of \(open[0].instance)"
            )
            try await Task.sleep(for: .milliseconds(500))
        }
    }

    private func recover(_ access: StoreAccess, from source: RecoveryOptions.Source) async throws {
        guard access.bucket != nil else {
            guard try await access.database.objectCatalog.state().location.isEmpty else {
                throw CommandFailure(
                    "the database is restored, but it has used a bucket and store.objects is not set; "
                        + "run engram blocks recover with the settings of the bucket"
                )
            }
            return
        }
        var options = RecoveryOptions()
        options.source = source
        options.undoesDeletions = undoDeletions
        try await access.recover(options)
    }
}
