import ClusterInterface
import Compaction
import EmbeddedStorage
import MetricsModel
import StorageSchema
import Synchronization

/// A bucket in memory whose requests a test can watch, delay and refuse.
final class MemoryBucket: ObjectStore {
    enum Request: Equatable, Sendable { case put, read, list, delete }

    let location: String
    let objects = Mutex<[String: [UInt8]]>([:])
    private let hook = Mutex<@Sendable (Request) async throws -> Void>({ _ in })
    private let afterPut = Mutex<@Sendable () async throws -> Void>({})

    init(_ location: String = "s3://memory") { self.location = location }

    /// The keys of blocks.
    var keys: [String] {
        objects.withLock { $0.keys.filter { ObjectKeys.parse($0)?.kind == .block }.sorted() }
    }

    func beforeEachRequest(_ action: @escaping @Sendable (Request) async throws -> Void) {
        hook.withLock { $0 = action }
    }

    func afterEachPut(_ action: @escaping @Sendable () async throws -> Void) {
        afterPut.withLock { $0 = action }
    }

    func put(_ bytes: [UInt8], as key: String) async throws {
        try await hook.withLock { $0 }(.put)
        objects.withLock { $0[key] = bytes }
        try await afterPut.withLock { $0 }()
    }

    func read(_ key: String, range: Range<Int>, for tenant: TenantID?) async throws -> [UInt8] {
        try await hook.withLock { $0 }(.read)
        guard let bytes = objects.withLock({ $0[key] }), range.upperBound <= bytes.count else {
            throw ObjectStoreError(.missing, at: location, cause: key)
        }
        return Array(bytes[range])
    }

    func readWhole(_ key: String) async throws -> [UInt8] {
        try await hook.withLock { $0 }(.read)
        guard let bytes = objects.withLock({ $0[key] }) else {
            throw ObjectStoreError(.missing, at: location, cause: key)
        }
        return bytes
    }

    /// Lists one object per page.
    ///
    /// As in MinIO, an object hides the keys nested under its own key, unless the prefix selects their folder.
    func list(prefix: String, from token: String?) async throws -> ObjectPage {
        try await hook.withLock { $0 }(.list)
        let next = objects.withLock { all in
            all.filter { $0.key > token ?? "" && $0.key.hasPrefix(prefix) }.sorted {
                $0.key < $1.key
            }.first { object in
                let folder = object.key.split(separator: "/").prefix(2).joined(separator: "/")
                return folder == object.key || all[folder] == nil || prefix.count > folder.count + 1
            }
        }
        return ObjectPage(
            objects: next.map { [ObjectPage.Object(key: $0.key, size: $0.value.count)] } ?? [],
            next: next?.key
        )
    }

    func delete(_ keys: [String]) async throws {
        guard !keys.isEmpty else { return }
        try await hook.withLock { $0 }(.delete)
        objects.withLock { objects in for key in keys { objects[key] = nil } }
    }
}

extension StoreFixture {
    func mover(
        _ bucket: MemoryBucket,
        change: (inout MovingSettings) -> Void = { _ in }
    ) -> BlockMover {
        BlockMover(BlockUploader(managed(bucket, change: change)))
    }

    @discardableResult
    func sweep(
        _ bucket: MemoryBucket,
        change: (inout MovingSettings) -> Void = { _ in }
    ) async throws -> BucketSweep.Report? {
        try await BucketSweep(managed(bucket, change: change)).run(onlyIfDue: false)
    }

    /// Returns a managed bucket for which the blocks of ``DayFixture`` are old enough to be moved.
    ///
    /// Released objects are deleted without delay.
    func managed(
        _ bucket: MemoryBucket,
        change: (inout MovingSettings) -> Void = { _ in }
    ) -> ManagedBucket {
        var settings = MovingSettings()
        settings.age = .seconds(86_400)
        settings.keepingTime = .zero
        change(&settings)
        store.readMovedBlocks(from: bucket)
        return ManagedBucket(
            settings: settings,
            compaction: CompactionSettings(),
            catalog: store.objectCatalog,
            leases: store,
            objects: bucket,
            now: { Self.now }
        )
    }
}
