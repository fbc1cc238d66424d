import ClusterInterface
import EmbeddedStorage
import Foundation
import PostgresStorage
import StorageSchema
import TestSupport
import Testing

@testable import StorageFixtures

/// The interface of both stores.
///
/// The contract tests use nothing else.
protocol TestedStore: SQLStore {
    func migrate() async throws
    func schemaVersion() async throws -> Int
    func check() async throws
    func close() async
}

extension PostgresStore: TestedStore {}
extension EmbeddedStore: TestedStore {}

/// A kind of store that the contract applies to.
enum StoreKind: String, Sendable, CustomTestStringConvertible {
    case sqlite
    case postgres
    /// PostgreSQL behind a pooler in transaction mode, which gives each transaction any of two connections.
    case pgbouncer

    /// The kinds that this run tests.
    ///
    /// Without PostgreSQL, ``StoreKindTests`` has a test that is skipped. The system tier runs the contract again with
    /// `ENGRAM_TEST_STORE=pgbouncer`.
    static let available: [StoreKind] =
        ProcessInfo.processInfo.environment["ENGRAM_TEST_STORE"].flatMap(StoreKind.init).map {
            [$0]
        }
        ?? (ThrowawayPostgres.unavailableReason == nil ? [.sqlite, .postgres] : [.sqlite])

    /// One pooler for all databases of the server that tests share.
    private static let bouncer = Result {
        try ThrowawayPgBouncer(databaseURL: ThrowawayPostgres.shared.get().freshDatabase())
    }

    var testDescription: String { rawValue }

    /// Runs `body` with a new database, in which it may open several stores.
    ///
    /// The folder of an SQLite database is removed afterwards.
    ///
    /// - Parameters:
    ///   - fromTemplate: Whether a PostgreSQL database starts with the schema in place, which saves the migrations.
    ///   - body: The test.
    func withPlace(
        fromTemplate: Bool = false,
        _ body: (StorePlace) async throws -> Void
    ) async throws {
        switch self {
        case .postgres, .pgbouncer:
            var url =
                try await fromTemplate
                ? TestDatabase.migrated() : ThrowawayPostgres.shared.get().freshDatabase()
            if self == .pgbouncer { url = try Self.bouncer.get().url(insteadOf: url) }
            try await body(.postgres(url: url))
        case .sqlite:
            let folder = FileManager.default.temporaryDirectory
                .appendingPathComponent("engram-store-\(UUID().uuidString)")
            defer { try? FileManager.default.removeItem(at: folder) }
            let path = folder.appendingPathComponent("engram.db").path
            try await body(.sqlite(path: path))
        }
    }

    /// Runs `body` with a store whose schema is in place, and then closes the store.
    func withStore(_ body: (any TestedStore) async throws -> Void) async throws {
        try await withPlace(fromTemplate: true) { place in
            let store = try place.open()
            do {
                try await store.migrate()
                try await body(store)
            } catch {
                await store.close()
                throw error
            }
            await store.close()
        }
    }
}

/// The place of a store's data.
enum StorePlace: Sendable {
    case postgres(url: String)
    case sqlite(path: String)

    func open() throws -> any TestedStore {
        switch self {
        case .postgres(let url):
            var settings = PostgresSettings.patient
            settings.connectionCount = 2
            return try PostgresStore(url: url, settings: settings)
        case .sqlite(let path): return try EmbeddedStore(path: path)
        }
    }
}
