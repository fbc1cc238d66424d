import StorageSchema

extension EmbeddedStore {
    /// The values of SQLite's `journal_mode` and `synchronous` on the connection that writes.
    package func durability() async throws -> [String] {
        try await write(.cluster) { connection in
            try connection.query("pragma journal_mode") { try $0.text(0) }
                + connection.query("pragma synchronous") { String(try $0.integer(0)) }
        }
    }
}
