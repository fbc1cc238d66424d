import ClusterInterface
import StorageSchema

extension EmbeddedStore {
    /// The number of bytes by which ``maintain()`` shrinks the file in one transaction.
    private static let stepSize = 8 << 20

    /// Corrects timestamps, removes old leases, and shrinks the file.
    ///
    /// The times of heartbeats, HA elections and leases need correcting if the clock has been set back.
    ///
    /// The file shrinks while its unused space exceeds both 10 % of the file and `stepSize` bytes. A file that was
    /// created before migration 3 cannot shrink, but its unused pages are reused for new data.
    package func maintain() async throws {
        try await correctFutureTimes()
        try await removeOldLeases()
        while try await giveBackPages() {}
    }

    /// - Returns: Whether the file has shrunk, so that another step may free more pages.
    private func giveBackPages() async throws -> Bool {
        try await write(.cluster) { connection in
            let step = Self.stepSize / (try connection.number("pragma page_size"))
            let free = try connection.number("pragma freelist_count")
            guard try connection.number("pragma auto_vacuum") == 2, free > step,
                try free > connection.number("pragma page_count") / 10
            else { return false }
            try connection.execute(
                SQLStatement(stringLiteral: "pragma incremental_vacuum(\(step))")
            )
            return try connection.number("pragma freelist_count") < free
        }
    }
}
