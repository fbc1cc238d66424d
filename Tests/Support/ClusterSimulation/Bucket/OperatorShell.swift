internal import Assembly
internal import BlockFormat
internal import ClusterInterface
internal import ClusterMembership
internal import Compaction
internal import MetricsModel
internal import ServerAssembly

/// Runs the commands of an operator on one database, each to its end.
struct OperatorShell {
    let process: SimulatedProcess
    let store: DatabaseClient
    private let bucket: SimulatedBucket
    private let roles: RoleBuilder

    private var cluster: SimulatedCluster { bucket.cluster }

    init(_ database: SimulatedDatabase, in bucket: SimulatedBucket) {
        let cluster = bucket.cluster
        self.bucket = bucket
        process = SimulatedProcess(
            "operator-\(bucket.atStop.count)",
            clockError: 0,
            in: cluster.simulator
        )
        process.bucket = BucketClient(process: process, bucket: bucket)
        store = DatabaseClient(process: process, cluster: cluster, other: database)
        roles =
            SimulatedServer(process, cluster.settings.roles(of: process.name), in: cluster).assembly
            .roles
        bucket.atStop.append(database.stopServer)
    }

    func managed(keepingTime: Duration = SimulatedBucket.settings.keepingTime) -> ManagedBucket {
        var settings = SimulatedBucket.settings
        settings.keepingTime = keepingTime
        return ManagedBucket(
            settings,
            roles.settings.compactor,
            store: store,
            objects: BucketClient(process: process, bucket: bucket),
            in: roles.environment
        )
    }

    /// Fails the run if the work throws or does not end.
    func run(_ name: String, _ work: @escaping @Sendable () async throws -> Void) {
        guard cluster.failures.isEmpty else { return }
        process.note("runs \(name)")
        let failure = cluster.perform(withinSeconds: 600) { () -> String in
            do { try await work() } catch { return "\(error)" }
            return ""
        }
        if failure != "", cluster.failures.isEmpty {
            cluster.fail("\(name) fails: \(failure ?? "it does not end")")
        }
    }

    func recover(discards: Bool = false) {
        var options = RecoveryOptions()
        // Do not apply unconfirmed deletion requests. In the simulation, each of them either was made on a copy of the
        // database, or was lost when the database went back to an earlier state.
        options.unconfirmed = .ignore
        options.undescribed = discards ? .discard : .leave
        var settings = roles.settings.compactor
        settings.uploader = BlockUploader(managed())
        let recovery = CatalogRecovery(
            managed(),
            store: store,
            workers: SimulatedThreads(simulator: cluster.simulator),
            settings: settings,
            deletions: .parsing(storeSamples: nil),
            options: options
        ) { [roles] in try await roles.clock.sleep(roles.settings.membership.propagationDelay) }
        run("recover") {
            if let failure = try await recovery.run().failures.first {
                throw StoreError.missing(failure)
            }
        }
    }

    /// Stores one block of an old day, as an import does.
    func importDay(of tenant: TenantID, daysAgo: Int64) {
        let start = cluster.simulator.wallClock / 86_400_000 * 86_400_000 - daysAgo * 86_400_000
        let labels = Labels([("__name__", "imported")])
        let uploader = BlockUploader(managed())
        run("import") { [store] in
            var builder = BlockBuilder(range: TimeRange(start: start, end: start + 7_200_000))
            builder.add(
                labels: labels,
                fingerprint: Fingerprint(seed: TenantSeed(tenant), labels: labels),
                samples: SampleColumns(timestamps: [start, start + 1000], values: [1, 2])
            )
            let block = NewBlock(try builder.finish(), of: tenant, level: CompactionPlan.dayLevel)
            try await store.publish(uploader.place(block, from: .import))
        }
    }
}
