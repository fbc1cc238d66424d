internal import Assembly
package import ConfigurationText
internal import LocalFiles
package import Settings

/// The directory of a process for its own files, `data.directory`.
package enum DataDirectory {
    /// The directory cannot be created.
    struct Failure: Error, CustomStringConvertible {
        let cause: FileLogError

        var description: String { "data.directory: \(cause)" }
    }

    /// Whether a process keeps files at all.
    static func isUsed(_ settings: ServiceSettings, by executable: Executable) -> Bool {
        executable == .engram || executable == .ingester
            || executable == .querier && settings.roles.querier.diskCacheSize > 0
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
}
