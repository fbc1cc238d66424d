internal import Assembly
package import ConfigurationText
internal import LocalFiles
internal import Logging
internal import Machine
package import Settings

/// The directory of a process for its own files, `data.directory`.
package enum DataDirectory {
    /// The directory cannot be created.
    struct Failure: Error, CustomStringConvertible {
        let cause: FileLogError

        var description: String { "data.directory: \(cause)" }
    }

    /// Whether the process needs the data directory in order to run.
    static func isUsed(_ settings: ServiceSettings, by executable: Executable) -> Bool {
        executable == .engram || executable == .ingester
            || executable == .querier && settings.roles.querier.diskCacheSize > 0
    }

    /// The directory in which a process saves the revoked tokens and the timeline of the database.
    static func failoverState(_ settings: ServiceSettings, of executable: Executable) -> String {
        isUsed(settings, by: executable)
            ? settings.roles.directory : lastKnown(settings, of: executable)
    }

    /// The on-disk copies of the store's state, which let a process start while PostgreSQL is unavailable.
    ///
    /// Each role keeps its copies in its own subdirectory, because several roles may share a data directory.
    static func storeCopies(
        _ settings: ServiceSettings,
        of executable: Executable,
        logger: Logger
    ) -> StoreCopyFiles? {
        guard case .postgres = settings.store.url else { return nil }
        return StoreCopyFiles(
            in: lastKnown(settings, of: executable),
            of: settings.store.url.description,
            clock: SystemClock(),
            logger: logger
        )
    }

    /// Creates the directory and its parents, if the process keeps files.
    package static func create(_ settings: ServiceSettings, for executable: Executable) throws {
        guard isUsed(settings, by: executable) else { return }
        do {
            try LocalDirectory.create(settings.roles.directory)
        } catch {
            throw Failure(cause: error)
        }
    }

    /// The directory in which one role keeps its copies of the store's state.
    ///
    /// ``storeCopies(_:of:logger:)`` creates the directory if it can.
    private static func lastKnown(_ settings: ServiceSettings, of executable: Executable) -> String
    {
        "\(settings.roles.directory)/last-known/\(executable.rawValue)"
    }
}
