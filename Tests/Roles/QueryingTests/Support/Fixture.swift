import ClusterInterface
import MetricsModel
import PromQL
import TestSupport

@testable import Querying

/// A directory with a fixed set of ingesters.
struct FixedDirectory: IngesterDirectory {
    var ingesters: [MemoryIngester] = []
    var missing: [String] = []
    var tolerated = 0
    /// Groups of instances that share a failure domain; an instance that is not listed has a domain of its own.
    var zones: [[String]] = []
    /// The time since which no ingester has left the ring.
    var knownSince = Int64.min

    /// The ingesters that may hold each tenant's samples; a tenant that is not listed may have samples on any ingester.
    var shards: [TenantID: Set<String>] = [:]

    func readers(of tenant: TenantID) -> ReadSet {
        var readers = readers()
        guard let shard = shards[tenant] else { return readers }
        readers.members.removeAll { !shard.contains($0.instance) }
        readers.missing.removeAll { !shard.contains($0.instance) }
        return readers
    }

    func readers() -> ReadSet {
        ReadSet(
            members: ingesters.enumerated().map {
                ReadSet.Member(
                    instance: $1.name,
                    domain: domain(of: $1.name) ?? 1000 + UInt32($0),
                    client: $1
                )
            },
            missing: missing.enumerated().map {
                ReadSet.Missing(instance: $1, domain: domain(of: $1) ?? 2000 + UInt32($0))
            },
            tolerated: tolerated,
            knownSince: knownSince
        )
    }

    private func domain(of instance: String) -> UInt32? {
        zones.firstIndex { $0.contains(instance) }.map(UInt32.init)
    }
}

/// Runs work on the calling task.
struct InlineWorkers: WorkerPool {
    func run<Value: Sendable>(
        _ work: @escaping @Sendable () throws -> Value
    ) async throws -> Value {
        try work()
    }
}

extension Querier {
    /// A querier with these ingesters and this store.
    convenience init(
        _ directory: FixedDirectory,
        _ store: MemoryStore = MemoryStore(),
        clock: any Clock<Duration> = ManualClock(),
        change: (inout QueryingSettings) -> Void = { _ in }
    ) {
        var settings = QueryingSettings()
        change(&settings)
        self.init(
            settings: settings,
            directory: directory,
            store: store,
            workers: InlineWorkers(),
            clock: clock
        )
    }
}

extension QueryRequest {
    /// An instant query, or a range query if there is a step.
    init(
        _ text: String,
        _ tenants: TenantSet = TenantSet(.anonymous),
        at start: Int64,
        to end: Int64? = nil,
        step: Int64 = 0,
        timeout: Int64? = nil
    ) {
        self.init(
            tenants: tenants,
            text: text,
            start: start,
            end: end ?? start,
            step: step,
            timeout: timeout,
            features: .standard
        )
    }
}

extension QueryResult {
    /// The value as text that shows all of its bits.
    var text: String {
        switch value {
        case .scalar(let timestamp, let value): "\(timestamp) \(value.bitPattern)"
        case .string(let timestamp, let text): "\(timestamp) \(text)"
        case .vector(let elements):
            elements.map { "\($0.labels) \($0.timestamp) \($0.value.float?.bitPattern ?? 0)" }
                .joined(separator: "\n")
        case .matrix(let series):
            series.map { "\($0.labels) \($0.timestamps) \($0.values.map(\.bitPattern))" }
                .joined(separator: "\n")
        }
    }
}

extension TenantID {
    /// A tenant with a valid name.
    static func known(_ name: String) -> TenantID {
        do { return try TenantID(name) } catch { preconditionFailure("\(error)") }
    }
}
