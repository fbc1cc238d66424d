import ClusterInterface
import SchemaMigrations
import StorageSchema

/// A store that knows only the first `version` migrations.
struct EarlierStore<let version: Int, Current: SQLStore>: SQLStore {
    static var migrations: [Migration] { Array(Current.migrations.prefix(version)) }

    let current: Current
    let memory = StoreMemory()

    var bodies: any BlockBodies<Current.Connection> { current.bodies }

    func transaction<Value: Sendable>(
        _ scope: RowScope,
        readOnly: Bool,
        _ work: @escaping @Sendable (Current.Connection) throws -> Value
    ) async throws -> Value {
        try await current.transaction(scope, readOnly: readOnly, work)
    }

    func maintain() async throws { try await current.maintain() }

    func close() async { await current.close() }
}
