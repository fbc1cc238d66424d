package import ClusterInterface
internal import MetricsModel

/// A bucket and its catalog, together with the settings and dependencies that all bucket operations share.
package struct ManagedBucket: Sendable {
    package let settings: MovingSettings
    package let catalog: any ObjectCatalog
    package let objects: any ObjectStore
    /// The time between two rounds of bucket maintenance.
    let interval: Duration
    let now: @Sendable () -> Int64
    let random: @Sendable () -> UInt64
    private let holder: String
    private let keeper: LeaseKeeper

    /// The largest number of blocks or objects in one call.
    static let pageSize = 1000

    /// - Parameters:
    ///   - compaction: Supplies the holder name and the duration of leases.
    ///   - now: Returns the current time in milliseconds since the Unix epoch.
    ///   - clock: Measures the time until leases are renewed.
    package init(
        settings: MovingSettings,
        compaction: CompactionSettings,
        catalog: any ObjectCatalog,
        leases: any LeaseStore,
        objects: any ObjectStore,
        now: @escaping @Sendable () -> Int64,
        clock: any Clock<Duration> = ContinuousClock(),
        random: @escaping @Sendable () -> UInt64 = { .random(in: 0 ... .max) }
    ) {
        self.settings = settings
        self.catalog = catalog
        self.objects = objects
        self.now = now
        self.random = random
        interval = compaction.interval
        holder = compaction.holder
        keeper = LeaseKeeper(store: leases, duration: compaction.leaseDuration, clock: clock)
    }

    /// - Parameter tenant: The tenant that the lease is stored under; a lease needs one even if the work concerns all
    ///   tenants.
    /// - Returns: The result of `work`; nil if another process has the lease.
    func underLease<Value: Sendable>(
        _ name: String,
        of tenant: TenantID = .anonymous,
        _ work: @escaping @Sendable (Lease) async throws -> Value
    ) async throws -> Value? {
        try await keeper.hold(name, of: tenant, as: holder, during: work)
    }

    /// All bytes of a block in the bucket.
    ///
    /// - Throws: ``CompactionError`` if the object's bytes do not match the block.
    func verifiedBody(of block: BlockRecord) async throws -> [UInt8] {
        let body = try await objects.read([BlockRead(block, ranges: [0..<block.size])], for: nil)[
            0
        ][0]
        try block.verify(body, in: "the object \(block.objectKey ?? "")")
        return body
    }
}

extension BlockRecord {
    func verify(_ body: [UInt8], in place: String) throws(CompactionError) {
        guard BlockID(of: body, tenant: tenant) != id else { return }
        throw .damaged(block: id, cause: "its bytes in \(place) have another hash")
    }
}

extension Error {
    /// Whether this error only means that one block is lost or damaged, so that work on other blocks can continue.
    var concernsOneBlock: Bool {
        switch self as any Error {
        case StoreError.missing, StoreError.corrupt, is CompactionError, is DamagedDocument: true
        case let error as ObjectStoreError: error.kind == .missing
        default: false
        }
    }
}

extension Collection where Element: Sendable {
    /// Runs `work`, usually a bucket request, for all elements, up to eight at a time.
    ///
    /// - Returns: The results in the order of the elements.
    func mapTogether<Value: Sendable>(
        _ work: @escaping @Sendable (Element) async throws -> Value
    ) async throws -> [Value] {
        try await withThrowingTaskGroup(of: (index: Int, value: Value).self) { group in
            var results: [(index: Int, value: Value)] = []
            for (index, element) in enumerated() {
                if index >= 8, let result = try await group.next() { results.append(result) }
                group.addTask {
                    let value = try await work(element)
                    return (index, value)
                }
            }
            for try await result in group { results.append(result) }
            return results.sorted { $0.index < $1.index }.map(\.value)
        }
    }
}
