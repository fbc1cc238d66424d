internal import ClusterInterface
internal import Foundation
internal import HashRing
public import StorageSchema

/// Looks at a running cluster, or at a single `engram`: at its store, and then at the pages of its processes.
public struct Examination: Sendable {
    public var store: any SQLStore
    /// The address of a single `engram`, which is on no ring: `http://HOST:PORT`.
    public var singleURL: String
    /// Sent to processes that ask for access tokens.
    public var token: String?
    /// A process without a heartbeat for longer is dead, in milliseconds.
    public var heartbeatTimeout: Int64 = 60_000
    public var replicationFactor = 3
    /// Called with what is being done.
    public var onProgress: @Sendable (String) -> Void = { _ in }

    /// Processes that are asked at the same time.
    private static let concurrency = 16

    /// What was found, and what was looked at if all is well.
    private typealias Findings = (problems: [Problem], scope: String)

    public init(store: any SQLStore, singleURL: String) {
        self.store = store
        self.singleURL = singleURL
    }

    public func run() async throws -> Diagnosis {
        onProgress("asking the database")
        var server: DatabaseServer?
        do {
            server = try await store.server()
            if let server, !server.forbiddenTables.isEmpty {
                return Diagnosis(StoreChecks.problems(server))
            }
            try await store.check()
            let members = try await store.members()
            let backlog = try await store.backlog()
            let lost =
                LossChecks.problems(try await store.unacknowledgedLosses())
                + LossChecks.problems(gapsOf: members)
            let processes =
                members.isEmpty
                ? await examineSingle(isFile: server == nil) : try await examine(members)
            return Diagnosis(
                (server.map(StoreChecks.problems) ?? []) + lost + processes.problems
                    + StoreChecks.problems(backlog),
                of: processes.scope
            )
        } catch let error as StoreError {
            let others = server.map(StoreChecks.problems) ?? []
            return Diagnosis([StoreChecks.problem(error, server)] + others)
        }
    }

    // MARK: A single engram

    private func examineSingle(isFile: Bool) async -> Findings {
        onProgress("asking \(singleURL)")
        let report = await ProcessReport.read(single: singleURL, token: token)
        if !isFile, let failure = report.failure { return ([RingChecks.empty(failure)], "") }
        return (
            ProcessChecks(report, now: Date.now.timeIntervalSince1970).problems,
            "\(report.name) is ready"
        )
    }

    // MARK: A cluster

    private func examine(_ members: [RingMember]) async throws -> Findings {
        let distributors = try await store.distributorCount(
            timeout: .milliseconds(heartbeatTimeout)
        )
        let ring = RingChecks(
            members,
            heartbeatTimeout: heartbeatTimeout,
            replicationFactor: replicationFactor
        )
        let reports = await reports(members.filter { $0.heartbeatAge <= heartbeatTimeout })
        let now = Date.now.timeIntervalSince1970
        return (
            RingChecks.problems(distributors: distributors) + ring.problems
                + reports.flatMap { ProcessChecks($0, now: now).problems }
                + ProcessChecks.versions(of: reports),
            "the database answers, and \(Words.count(distributors, "distributor")) and "
                + "\(Words.count(members.count, "ingester")) are active"
        )
    }

    private func reports(_ members: [RingMember]) async -> [ProcessReport] {
        await withTaskGroup(of: ProcessReport.self) { group in
            var rest = members[...]
            var reports: [ProcessReport] = []
            func askNext() {
                guard let member = rest.popFirst() else { return }
                group.addTask { [token] in await .read(member, token: token) }
            }
            for _ in 0..<Self.concurrency { askNext() }
            onProgress("asking \(Words.count(members.count, "ingester"))")
            for await report in group {
                reports.append(report)
                onProgress("asked \(reports.count) of \(members.count) ingesters")
                askNext()
            }
            return reports.sorted { $0.name < $1.name }
        }
    }
}
