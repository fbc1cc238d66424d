package import ConfigurationText

/// The store, which has the blocks, their catalog and the ring.
package struct StoreSettings: Sendable, Equatable {
    /// By default, `engram` uses a file in `data.directory`.
    package var url = StoreURL.sqlite(path: "./data/engram.db")
    package var poolSize = 4
    package var migrateAtStart = true

    static let keys = [
        ConfigurationKey(
            "store.url",
            \.store.url,
            .storeURL,
            default: "`sqlite:<data.directory>/engram.db` for `engram`, required for the others",
            holdsSecret: true,
            """
            The store: `sqlite:PATH` for `engram` only, or \
            `postgres://user:password@host:port/database?…` (a libpq URI).
            """
        ),
        ConfigurationKey(
            "store.poolSize",
            \.store.poolSize,
            .integer(1...256),
            "Largest number of connections that this process opens to the store."
        ),
        ConfigurationKey(
            "store.migrateAtStart",
            \.store.migrateAtStart,
            .boolean,
            """
            Whether the schema is migrated at start, under a lock. If it is false, run `engram migrate` before \
            you start a new version.
            """
        ),
    ]
}
