internal import BlockFormat
internal import ClusterInterface
internal import MetricsModel

/// The catalog row of a block, reconstructed from its object and its description.
struct FoundBlock: Sendable {
    var block: NewBlock
    let description: ObjectDescription
    let isDescribed: Bool

    /// The size in bytes of the first read, which covers the whole directory of most blocks.
    private static let firstReadSize = 64 << 10

    /// - Parameter tenants: The tenants to try if the object has no description, besides the tenant named in its key.
    ///   If nil, the tenant is not guessed at all.
    /// - Returns: nil if the object's tenant cannot be determined.
    /// - Throws: An error for which `concernsOneBlock` is true, if the object is lost or damaged.
    static func read(
        _ key: String,
        size: Int,
        guessing tenants: [TenantID]?,
        in objects: any ObjectStore
    ) async throws -> FoundBlock? {
        guard let (folder, _, id) = ObjectKeys.block(in: key) else { return nil }
        var description: ObjectDescription?
        do {
            description = try await objects.document(
                ObjectDescription.self,
                at: ObjectKeys.description(of: key)
            )
        } catch let error as DamagedDocument {
            guard tenants != nil else { throw error }
        }
        let isDescribed = description != nil
        guard size > 0 else { throw CompactionError.damaged(block: id, cause: "\(key) is empty") }
        if !isDescribed, let tenants {
            // Find the tenant by trying candidates. A block's ID is a hash of its bytes and its tenant, so a matching
            // hash proves that the bytes are intact and that the candidate is the right tenant.
            var record = BlockRecord(id, of: .anonymous)
            (record.objectKey, record.size) = (key, size)
            let body = try await objects.read([BlockRead(record, ranges: [0..<size])], for: nil)[0][
                0
            ]
            let spelled = [folder, folder.replacing("_", with: ".")].compactMap {
                try? TenantID($0)
            }
            guard
                let tenant = (spelled + tenants).first(where: {
                    BlockID(of: body, tenant: $0) == id
                })
            else {
                throw CompactionError.damaged(
                    block: id,
                    cause:
                        "\(key) has other bytes, or belongs to a tenant that --tenants has to name"
                )
            }
            description = ObjectDescription(guessing: tenant)
        }
        guard let description else { return nil }
        do {
            let bytes = try await directory(of: key, size: size, in: objects)
            let directory = try BlockDirectory(decoding: bytes)
            guard directory.bodySize == size else {
                throw CompactionError.damaged(
                    block: id,
                    cause: "\(key) has \(size) bytes, not \(directory.bodySize)"
                )
            }
            let block = NewBlock(
                object: key,
                id: id,
                size: size,
                directory: directory,
                directorySize: bytes.count,
                of: description.tenant,
                level: description.level
            )
            return FoundBlock(block: block, description: description, isDescribed: isDescribed)
        } catch let error as BlockFormatError {
            throw CompactionError.damaged(block: id, cause: "\(key): \(error)")
        }
    }

    private static func directory(
        of key: String,
        size: Int,
        in objects: any ObjectStore
    ) async throws -> [UInt8] {
        let first = try await objects.read(key, range: 0..<min(size, firstReadSize), for: nil)
        let end = min(size, BlockDirectory.size(ofBlockBeginning: first))
        guard end > first.count else { return Array(first[..<end]) }
        return first + (try await objects.read(key, range: first.count..<end, for: nil))
    }
}
