import MetricsModel
import PostgresStorage
import StorageSchema
import TestSupport
import Testing

/// A new database with the schema, which tests can also query directly.
struct TestDatabase {
    let url: String
    let postgres: ThrowawayPostgres

    static let isMissing = ThrowawayPostgres.unavailableReason != nil

    static var skipReason: Comment {
        "\(ThrowawayPostgres.unavailableReason ?? "PostgreSQL is there")"
    }

    /// The database that is migrated once in each process, and then only copied.
    private static let template = Task.detached {
        let url = try ThrowawayPostgres.shared.get().freshDatabase()
        let store = try PostgresStore(url: url, settings: .patient)
        try await store.migrate()
        await store.close()
        return url
    }

    /// Makes a database that has the schema, and returns its URL.
    static func migrated() async throws -> String {
        let url = try await template.value
        return try ThrowawayPostgres.shared.get().freshDatabase(copying: url)
    }

    /// Runs `body` with a store and closes the store.
    static func withStore(
        settings: PostgresSettings = .patient,
        _ body: (TestDatabase, PostgresStore) async throws -> Void
    ) async throws {
        let postgres = try ThrowawayPostgres.shared.get()
        let database = TestDatabase(url: try await migrated(), postgres: postgres)
        let store = try PostgresStore(url: database.url, settings: settings)
        do {
            try await store.migrate()
            try await body(database, store)
        } catch {
            await store.close()
            throw error
        }
        await store.close()
    }

    /// Runs SQL with the same database role as the store, and returns the output.
    @discardableResult
    func query(_ sql: String) throws -> String { try postgres.query(sql, url: url) }
}

extension PostgresSettings {
    /// Settings under which a stall of some seconds does not count as an outage.
    static var patient: PostgresSettings {
        var settings = PostgresSettings()
        settings.maximumWait = .seconds(60)
        settings.connectTimeout = .seconds(60)
        settings.answerTimeout = .seconds(60)
        return settings
    }
}
