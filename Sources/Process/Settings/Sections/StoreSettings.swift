package import ConfigurationText

/// The settings of the store, which holds the blocks, their catalog and the ring.
package struct StoreSettings: Sendable, Equatable {
    /// The URL of the store; by default, `engram` uses a file in `data.directory`.
    package var url = StoreURL.sqlite(path: "./data/engram.db")
    package var urlFile = ""
    package var passwordFile = ""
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
            The database in which Engram stores its data: `sqlite:PATH` for `engram` only, or \
            `postgres://user:password@host:port/database?…` (a libpq URI).
            """
        ),
        ConfigurationKey(
            "store.urlFile",
            \.store.urlFile,
            .optionalPath,
            """
            File with the database URL, in place of `store.url`. The user and password in the URL are read from the \
            file again for each new connection.
            """
        ),
        ConfigurationKey(
            "store.passwordFile",
            \.store.passwordFile,
            .optionalPath,
            """
            File with the password for PostgreSQL, which replaces the password in the URL. The \
            file is read for each new connection.
            """
        ),
        ConfigurationKey(
            "store.poolSize",
            \.store.poolSize,
            .integer(1...256),
            """
            Size of this process's pool of connections to PostgreSQL. With SQLite, it is the size of the pool for \
            reads; writes have their own connection.
            """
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

extension StoreSettings {
    /// Reads the current URL and password from their files.
    package func credentials() throws(ConfigurationError) -> (url: String?, password: String?) {
        (try Self.line(in: urlFile), try Self.line(in: passwordFile))
    }

    /// Takes the URL from its file, and checks that both files can be read.
    mutating func readFiles(_ sources: inout [String: ValueSource]) throws(ConfigurationError) {
        // `store.urlFile` applies only if its source has higher precedence than that of `store.url`, so that a
        // command's flag can name another database.
        switch (sources["store.url"], sources["store.urlFile"]) {
        case (nil, _), (.file, .environment), (.file, .flag), (.environment, .flag): break
        default: urlFile = ""
        }
        guard let text = try credentials().url else { return }
        guard let found = StoreURL(text) else {
            throw .invalidValue(
                key: "store.urlFile",
                value: urlFile,
                source: sources["store.urlFile"] ?? .standard,
                reason: "the file has no URL such as postgres://user:password@host:port/database"
            )
        }
        (url, sources["store.url"]) = (found, .file(path: urlFile, line: 1))
    }

    /// The first line of a file, without a byte order mark; spaces are kept because they may be part of a password.
    private static func line(in path: String) throws(ConfigurationError) -> String? {
        guard !path.isEmpty else { return nil }
        let bytes = try YAMLFile.read(path, maxSize: 64 << 10).trimmingPrefix([0xEF, 0xBB, 0xBF])
        let line = bytes.prefix { $0 != 10 && $0 != 13 }
        guard !line.isEmpty else {
            throw .fileUnreadable(path: path, reason: "its first line is empty")
        }
        return String(decoding: line, as: UTF8.self)
    }
}
