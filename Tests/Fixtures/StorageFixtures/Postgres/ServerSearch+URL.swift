@testable import PostgresStorage

extension ServerSearch {
    init(_ url: String, _ settings: PostgresSettings = .patient) {
        self.init(
            addresses: ServerAddress.all(in: url) ?? [],
            settings: settings,
            database: SharedDatabaseState(settings)
        )
    }
}
