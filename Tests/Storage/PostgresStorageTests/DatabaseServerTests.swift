import PostgresStorage
import StorageSchema
import TestSupport
import Testing

@testable import StorageFixtures

@Suite(.disabled(if: TestDatabase.isMissing, TestDatabase.skipReason))
struct DatabaseServerTests {
    private func server(_ url: String) async throws -> DatabaseServer {
        let store = try PostgresStore(url: url, settings: .patient)
        let server = try await store.server()
        await store.close()
        return try #require(server)
    }

    @Test func `the server says what each role may do`() async throws {
        let postgres = try ThrowawayPostgres.start(settings: ["max_connections=40"])
        let url = try postgres.freshDatabase()
        func address(of role: String) -> String {
            url.replacing("//\(ThrowawayPostgres.role)@", with: "//\(role)@")
        }
        // Before there is a schema.
        #expect(try await server(url).canMigrate)
        let owner = try PostgresStore(url: url, settings: .patient)
        try await owner.migrate()
        await owner.close()

        let ofOwner = try await server(url)
        #expect(ofOwner.role == ThrowawayPostgres.role && ofOwner.canMigrate)
        #expect(!ofOwner.bypassesRowSecurity && ofOwner.canCreatePartitions)
        #expect(ofOwner.connectionCount >= 1 && ofOwner.connectionLimit == 37)

        let ofSuperuser = try await server(address(of: "postgres"))
        #expect(ofSuperuser.bypassesRowSecurity && ofSuperuser.canMigrate)

        try postgres.query("create role app login", url: address(of: "postgres"))
        let ofOther = try await server(address(of: "app"))
        #expect(!ofOther.canMigrate && ofOther.canCreatePartitions)
        #expect(ofOwner.forbiddenTables == [] && ofOther.forbiddenTables.contains("block_pages"))
        #expect(ofOther.forbiddenTables.count == 26)

        try postgres.query(
            "alter database \(url.split(separator: "/").last ?? "") owner to postgres",
            url: address(of: "postgres")
        )
        #expect(try await !server(url).canCreatePartitions)
    }
}
