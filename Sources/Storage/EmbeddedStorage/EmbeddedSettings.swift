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
    /// A file has one main writer at a time; opening it as a second main writer throws ``StoreInUse``. Only the main
    /// writer copies the write-ahead log into the file, so other processes should only read or change a few rows.
    package var isMainWriter = false

    package init() {}

    /// The settings for the only process that stores samples in a file.
    package static var alone: EmbeddedSettings {
        var settings = EmbeddedSettings()
        settings.isMainWriter = true
        // A delay is safe, because the only other writers are commands that change a few rows.
        settings.foreignChangesWithin = .milliseconds(100)
        return settings
    }
}

/// Another process is the main writer of a store's file.
package struct StoreInUse: Error, CustomStringConvertible {
    package let path: String

    package var description: String { "another process is writing to the store at \(path)" }
}
