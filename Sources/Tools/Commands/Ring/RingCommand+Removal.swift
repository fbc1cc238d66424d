internal import ArgumentParser
internal import ClusterInterface
internal import ConfigurationText
internal import HashRing
internal import Querying
internal import StorageSchema

extension RingCommand {
    /// `engram ring forget`.
    struct Forget: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            abstract: "Remove a dead ingester from the ring.",
            discussion: """
                Without --force, the ingester is removed only if all its samples are also in other \
                ingesters or in the store. --replication-factor is used only if the ring does not \
                record the replication factor.
                """
        )

        @Argument(help: "The ingester to forget, as show names it.")
        var instance: String

        @OptionGroup var replication: Replication
        @OptionGroup var removal: Removal
        @OptionGroup var heartbeat: HeartbeatOption
        @OptionGroup var flags: ConfigurationFlags

        func validate() throws {
            guard replication.replicationFactor != nil || removal.force else {
                throw ValidationError("forget needs --replication-factor N or --force")
            }
        }

        func run() async throws { try await StoreAccess.open(flags.arguments, forget) }

        private func forget(_ access: StoreAccess) async throws {
            let missing: String?
            do {
                missing = try await access.store.forget(
                    instance,
                    heartbeatTimeout: heartbeat.timeout,
                    replicationFactor: replication.replicationFactor ?? 1,
                    force: removal.force
                ) { try await RingCommand.record($0, access) }
            } catch let refusal as ForgetRefusal {
                throw CommandFailure(refusal.description)
            }
            print(
                "\(instance) was removed from the ring" + (missing.map { ", although \($0)" } ?? "")
            )
        }
    }

    /// `engram ring clear`.
    struct Clear: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            abstract: "Prepare a restored database for a cluster.",
            discussion: """
                Removes ingesters that are not running. Also advances the database's \
                counters, so that numbers issued after the backup are not used again. Connect as \
                the role that owns the tables. Add --force if ingesters are already running.
                """
        )

        @OptionGroup var replication: Replication
        @OptionGroup var removal: Removal
        @OptionGroup var heartbeat: HeartbeatOption
        @OptionGroup var flags: ConfigurationFlags

        func run() async throws {
            try await StoreAccess.open(flags.arguments) { try await clear($0.store.members(), $0) }
        }

        private func clear(_ members: [RingMember], _ access: StoreAccess) async throws {
            guard case .postgres = access.url else {
                throw CommandFailure("a store in an SQLite file has no ring")
            }
            let dead = members.filter { $0.heartbeatAge > heartbeat.timeout }
            if !removal.force,
                let living = members.first(where: { $0.heartbeatAge <= heartbeat.timeout })
            {
                throw CommandFailure(
                    "the last heartbeat of \(living.instance) is \(living.heartbeatAge / 1000) s old, so it may be running. "
                        + "If this database was restored from a backup, wait until the heartbeat is "
                        + "\(heartbeat.timeout / 1000) s old, or use --force, which removes only ingesters with an older one; "
                        + "otherwise use engram ring forget"
                )
            }
            try await RingCommand.acceptAsRestored(access)
            try await RingCommand.remove(
                dead,
                among: members,
                access,
                heartbeat,
                replication.copies
            )
        }
    }

    /// Lets processes use a restored database, even if they have seen a later state of it.
    static func acceptAsRestored(_ access: StoreAccess) async throws {
        if try await access.database.restartRetentionDelays() {
            print(RestoreCommand.retentionAdvice)
        }
        let withdrawn = try await access.acceptAsRestored()
        if withdrawn > 0 {
            print(
                "deletion requests from after the backup that stay undone unless a bucket has them: \(withdrawn)"
            )
        }
    }

    /// Removes dead ingesters from the ring, and records any resulting data loss.
    static func remove(
        _ dead: [RingMember],
        among members: [RingMember],
        _ access: StoreAccess,
        _ heartbeat: HeartbeatOption,
        _ replicationFactor: Int
    ) async throws {
        let rule = DeadMembers(
            heartbeatTimeout: heartbeat.timeout,
            quorum: Quorum(
                replicationFactor: SharedSettings.replicationFactor(of: members)
                    ?? replicationFactor
            )
        )
        let lost = dead.compactMap { rule.loss(byRemoving: $0, among: members) }
        if let start = lost.map(\.startAge).max(), let end = lost.map(\.endAge).min() {
            try await RingCommand.record(LogGap(startAge: start, endAge: end), access)
        }
        for member in dead { try await access.store.unregister(member) }
        print(
            "the database is ready for a cluster; ingesters removed from the ring: \(dead.count)"
        )
    }

    fileprivate static func record(_ lost: LogGap, _ access: StoreAccess) async throws {
        let loss = try await access.recordLoss(byRemoving: lost)
        print("\(loss.sentence); see engram losses")
    }
}
