internal import ArgumentParser

/// `engram migrate`.
struct MigrateCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "migrate",
        abstract: "Bring the schema of the store up to date.",
        discussion: "Servers do this at start, unless store.migrateAtStart is false."
    )

    @OptionGroup var flags: ConfigurationFlags

    func run() async throws {
        try await StoreAccess.open(flags.arguments, isNew: true) { access in
            let version = try await access.migrate()
            print("the schema of \(access.url) has version \(version)")
        }
    }
}
