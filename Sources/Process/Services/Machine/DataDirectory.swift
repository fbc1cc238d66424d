internal import LocalFiles
internal import ServiceSupport

/// The directory of a process for its own files, `data.directory`.
enum DataDirectory {
    /// The directory cannot be created.
    struct Failure: Error, CustomStringConvertible {
        let cause: FileLogError

        var description: String { "data.directory: \(cause)" }
    }

    /// Whether a process keeps files at all.
    static func isUsed(_ settings: ServiceSettings, by executable: Executable) -> Bool {
        executable == .engram || executable == .ingester
            || executable == .querier && settings.querier.diskCacheSize > 0
    }

    /// Creates the directory and its parents, if the process keeps files.
    static func create(_ settings: ServiceSettings, for executable: Executable) throws {
        guard isUsed(settings, by: executable) else { return }
        do {
            try LocalDirectory.create(settings.data.directory)
        } catch {
            throw Failure(cause: error)
        }
    }
}
