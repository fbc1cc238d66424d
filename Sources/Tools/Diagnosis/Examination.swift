internal import ClusterInterface
package import Compaction
internal import Foundation
internal import HashRing
internal import Machine
internal import OutgoingHTTP
internal import QueryClient
package import StorageSchema

/// Examines a running cluster or a single `engram`: first its store, then `/ready` and `/metrics` of each process.
package struct Examination: Sendable {
    package var store: any SQLStore
    /// The URL `http://HOST:PORT` of a standalone `engram`, which cannot be found through the ring.
    package var singleURL: String
    /// The access token that is sent to processes that require one.
    package var token: String?
    /// The milliseconds without a heartbeat after which a process counts as dead.
    package var heartbeatTimeout: Int64 = 60_000
    /// The replication factor; nil to ask the processes for it.
    package var replicationFactor: Int?
    /// The bucket that is configured for this command; nil if there is none.
    package var bucket: ManagedBucket?
    /// Called with a description of the current step.
    package var onProgress: @Sendable (String) -> Void = { _ in }

    /// The maximum number of processes that are queried at the same time.
    private static let concurrency = 16

    private static let withoutStore =
        "Not examined, because the store cannot be read: the ring, the processes, rules, alerts and compaction."

    /// The problems that were found, the summary to show if there are none, and a cluster's ``RingChecks/margin``.
    ///
    /// The margin is a sentence that says how many more failures the cluster can tolerate.
    private typealias Findings = (problems: [Problem], scope: String, margin: String?)

    package init(store: any SQLStore, singleURL: String) {
        self.store = store
        self.singleURL = singleURL
    }

    package func run() async throws -> Diagnosis {
        onProgress("asking the database")
        var server: DatabaseServer?
        do {
            server = try await store.server()
            if let server, !server.forbiddenTables.isEmpty {
                return Diagnosis(StoreChecks.problems(server), unexamined: Self.withoutStore)
            }
            try await store.check()
            let members = try await store.members()
            let backlog = try await store.backlog()
            try await store.checkCatalog(onlyIfDue: false)
            let space = try await store.space().map(StoreChecks.problems) ?? []
            let lost =
                LossChecks.problems(try await store.unacknowledgedLosses())
                + LossChecks.problems(gapsOf: members)
            let failover = try await FailoverChecks.problems(of: store)
            let moved = await BucketChecks.problems(try store.objectCatalog.state(), asking: bucket)
            let processes =
                members.isEmpty
                ? await examineSingle(isFile: server == nil) : try await examine(members)
            return Diagnosis(
                (server.map(StoreChecks.problems) ?? []) + lost + processes.problems
                    + StoreChecks.problems(backlog) + failover + moved + space,
                of: processes.scope,
                margin: processes.margin
            )
        } catch let error as StoreError {
            let others = server.map(StoreChecks.problems) ?? []
            return Diagnosis(
                [StoreChecks.problem(error, server)] + others,
                unexamined: Self.withoutStore
            )
        }
    }

    /// Examines one process, without reading its store.
    ///
    /// - Parameter url: The address of the process, as `http://HOST:PORT`.
    package static func run(on url: String, token: String?) async -> Diagnosis {
        let report = await ProcessReport.read(ProcessTarget(single: url), token: token)
        return Diagnosis(
            ProcessChecks(report, now: SystemClock.seconds()).problems,
            of: "\(report.name) is ready",
            unexamined: "Not examined: the store, the ring and other processes. "
                + "Name the store with --config, --data-directory or --store-url."
        )
    }

    // MARK: A single engram

    private func examineSingle(isFile: Bool) async -> Findings {
        onProgress("asking \(singleURL)")
        let report = await ProcessReport.read(ProcessTarget(single: singleURL), token: token)
        if !isFile, let failure = report.failure { return ([RingChecks.empty(failure)], "", nil) }
        return (
            ProcessChecks(report, now: SystemClock.seconds()).problems,
            "\(report.name) is ready", nil
        )
    }

    // MARK: A cluster

    private func examine(_ members: [RingMember]) async throws -> Findings {
        let known = try await store.knownProcesses(
            heartbeatTimeout: .milliseconds(heartbeatTimeout)
        )
        let others = ProcessTarget.all(known, beside: members)
        let distributors = others.count { $0.kind == .other(.distributor) }
        let queriers = others.count { $0.kind == .other(.querier) }
        let living = members.filter { $0.heartbeatAge <= heartbeatTimeout }
        // Also probe members without a recent heartbeat, because they may be running but connected to another database.
        // Skip such a member if a live member has taken over its address, because the live member would respond
        // instead.
        let silent = members.filter { member in
            let address = ProcessTarget.address(of: member)
            return member.heartbeatAge > heartbeatTimeout
                && !living.contains { ProcessTarget.address(of: $0) == address }
        }.map { ProcessTarget($0) }
        let silentNames = silent.map(\.name)
        let reports = await reports(living.map { ProcessTarget($0) } + silent + others)
            .filter { $0.failure == nil || !silentNames.contains($0.name) }
        let answering = reports.filter { $0.failure == nil }.map(\.name)
        let factor = await knownReplicationFactor(
            asking: (others + living.map { ProcessTarget($0) })
                .first { answering.contains($0.name) }
        )
        let ring = RingChecks(
            members,
            answering: answering,
            reports: reports,
            heartbeatTimeout: heartbeatTimeout,
            replicationFactor: factor
        )
        // If no process can use the store, distributors and queriers cannot register in it even if they are running. Do
        // not report them as missing in that case.
        let isUnused = !reports.isEmpty && reports.allSatisfy { $0.metrics["engram_store_up"] == 0 }
        let roles = RingChecks.problems(
            distributors: distributors,
            queriers: queriers,
            hasEarlierVersion: known.contains { $0.scheme == nil }
        )
        let now = SystemClock.seconds()
        let counts = [
            Words.count(distributors, "distributor"), Words.count(members.count, "ingester"),
            Words.count(queriers, "querier"),
        ]
        return (
            (ring.isOutdated || isUnused ? [] : roles) + ring.problems
                + reports.flatMap { ProcessChecks($0, now: now).problems }
                + ProcessChecks.versions(of: reports),
            "the database answers, and \(Words.list(counts)) are active", ring.margin
        )
    }

    /// Returns the replication factor that was given, or else reads it from the configuration of `target`.
    ///
    /// Asking one process is enough, because all processes have the same factor. The result is nil if the configuration
    /// cannot be read, for example because the access token does not permit that.
    private func knownReplicationFactor(asking target: ProcessTarget?) async -> Int? {
        if let replicationFactor { return replicationFactor }
        guard let target, case .url(let url) = target.location, let server = ServerURL(url),
            let page = try? await PageRequest(server, token: token)
                .get("/config", environment: ProcessInfo.processInfo.environment),
            let match = page.text.firstMatch(of: /\n +replicationFactor: (\d+)/),
            let factor = Int(match.1), (1...ReplicaSet.maximumCount).contains(factor)
        else { return nil }
        return factor
    }

    private func reports(_ targets: [ProcessTarget]) async -> [ProcessReport] {
        await withTaskGroup(of: ProcessReport.self) { group in
            var rest = targets[...]
            var reports: [ProcessReport] = []
            func askNext() {
                guard let target = rest.popFirst() else { return }
                group.addTask { [token] in await .read(target, token: token) }
            }
            for _ in 0..<Self.concurrency { askNext() }
            onProgress("asking the processes")
            for await report in group {
                reports.append(report)
                onProgress("asked \(reports.count) of \(targets.count) processes")
                askNext()
            }
            return reports.sorted { $0.name < $1.name }
        }
    }
}
