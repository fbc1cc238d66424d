internal import ClusterInterface
internal import MetricsModel

/// The connection of one process to the bucket.
///
/// Sendable because only the thread of the simulation uses it; see ``Simulator``.
final class BucketClient: ObjectStore, @unchecked Sendable {
    let location = "s3://simulated"
    private let process: SimulatedProcess
    private let bucket: SimulatedBucket
    private let isOfMover: Bool
    /// The last uploaded block; with ``PlantedBug/uploadNotVerified``, reads return it instead of the stored object.
    private var lastUpload: (key: String, bytes: [UInt8])?

    /// Small, so that most lists have several pages.
    private static let pageSize = 16

    init(process: SimulatedProcess, bucket: SimulatedBucket, isOfMover: Bool = false) {
        self.process = process
        self.bucket = bucket
        self.isOfMover = isOfMover
    }

    func put(_ bytes: [UInt8], as key: String) async throws {
        let isBlock = ObjectKeys.parse(key)?.kind == .block
        if isBlock, bucket.cluster.settings.plantedBug == .uploadNotVerified {
            lastUpload = (key, bytes)
        }
        let simulator = process.simulator
        bucket.checkChange(of: key, by: process)
        var bytes = bytes
        // A checksum protects real requests in transit, so corrupt the bytes before sending them. If the network
        // duplicates the request, both copies carry the same corrupted bytes.
        if isBlock, bucket.hasFaults, simulator.chance.happens(60) {
            bytes[simulator.chance.index(below: bytes.count)] ^= 1
        }
        try await request { [self, bytes] bucket in
            guard bucket.hasFaults, simulator.chance.happens(120) else {
                bucket.objects[key] = bytes
                return
            }
            let delay = simulator.chance.seconds(simulator.chance.happens(500) ? 0...0 : 1...300)
            simulator.after(delay) { bucket.objects[key] = bytes }
            throw ObjectStoreError(.unavailable, at: location, cause: "status 500")
        }
    }

    func read(_ key: String, range: Range<Int>, for tenant: TenantID?) async throws -> [UInt8] {
        if let lastUpload, lastUpload.key == key { return Array(lastUpload.bytes[range]) }
        return try await request { [location] bucket in
            guard let bytes = bucket.objects[key], range.upperBound <= bytes.count else {
                throw ObjectStoreError(.missing, at: location, cause: key)
            }
            return Array(bytes[range])
        }
    }

    func readWhole(_ key: String) async throws -> [UInt8] {
        try await request { [location] bucket in
            guard let bytes = bucket.objects[key] else {
                throw ObjectStoreError(.missing, at: location, cause: key)
            }
            return bytes
        }
    }

    func list(prefix: String, from token: String?) async throws -> ObjectPage {
        try await request { bucket in
            let page = bucket.objects.filter { $0.key > token ?? "" && $0.key.hasPrefix(prefix) }
                .sorted { $0.key < $1.key }
                .prefix(Self.pageSize).map { ObjectPage.Object(key: $0.key, size: $0.value.count) }
            return ObjectPage(
                objects: page,
                next: page.count < Self.pageSize ? nil : page.last?.key
            )
        }
    }

    func delete(_ keys: [String]) async throws {
        guard let first = keys.first else { return }
        bucket.checkChange(of: first, by: process)
        try await request { bucket in
            for key in keys where bucket.objects.removeValue(forKey: key) != nil {
                bucket.checkRemoval(of: key)
            }
        }
    }

    private func request<Answer: Sendable>(
        _ work: @escaping @Sendable (SimulatedBucket) throws -> Answer
    ) async throws -> Answer {
        if isOfMover { bucket.interrupt(process) }
        defer { if isOfMover { bucket.interrupt(process) } }
        do {
            return try await bucket.cluster.network.call(
                from: process,
                to: bucket.endpoint,
                within: .seconds(10)
            ) { [self] bucket in
                if bucket.isThrottling, process.simulator.chance.happens(600) {
                    throw ObjectStoreError(.throttled, at: location, cause: "SlowDown")
                }
                return try work(bucket)
            }
        } catch let error as NetworkError {
            throw ObjectStoreError(.unavailable, at: location, cause: "\(error)")
        }
    }
}
