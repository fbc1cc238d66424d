/// How the embedded store uses its file.
package struct EmbeddedSettings: Sendable {
    /// The longest wait for another process that has locked the file.
    package var busyTimeout: Duration = .seconds(10)
    /// The maximum number of reads that run at the same time, at least 1.
    ///
    /// Writes run one after the other.
    package var readerCount = 4
    /// The maximum delay before the cached catalog shows a change that another process has made to the file.
    ///
    /// Changes made by this process are seen at once.
    ///
    /// The delay must be 0 if another process ingests samples and flushes them to this file.
    package var foreignChangesWithin: Duration = .zero
    /// Whether this process is a long-running writer of blocks, such as a server or a compaction.
    ///
    /// A file has one main writer at a time; opening it as a second main writer throws ``StoreInUse``. Other processes
    /// should only read, or change just a few rows. Large writes by those processes would pile up in SQLite's
    /// write-ahead log, because only the main writer copies that log into the file.
    package var isMainWriter = false

    package init() {}

    /// The settings for a process that is the only one to store samples in the file.
    package static var alone: EmbeddedSettings {
        var settings = EmbeddedSettings()
        settings.isMainWriter = true
        // A delay is safe, because the only other writers are commands that change a few rows.
        settings.foreignChangesWithin = .milliseconds(100)
        return settings
    }
}

/// The error thrown when another process is already the main writer of a store's file.
package struct StoreInUse: Error, CustomStringConvertible {
    package let path: String

    package var description: String { "another process is writing to the store at \(path)" }
}
