package import Logging
internal import Machine

/// Writes structured log lines, one `write(2)` each, to standard error.
package struct ServiceLogHandler: LogHandler {
    package var logLevel: Logger.Level
    package var metadata: Logger.Metadata = [:]
    package var metadataProvider: Logger.MetadataProvider?

    private let label: String
    private let format: LogFormat
    private let clock: @Sendable () -> Int64
    private let write: @Sendable (String) -> Void

    /// - Parameters:
    ///   - clock: Returns the current time in milliseconds since the Unix epoch.
    ///   - write: Called with each complete line and its newline.
    package init(
        label: String,
        format: LogFormat,
        level: Logger.Level,
        metadataProvider: Logger.MetadataProvider? = nil,
        clock: @escaping @Sendable () -> Int64 = SystemClock.now,
        write: @escaping @Sendable (String) -> Void = StandardError.write
    ) {
        self.label = label
        self.format = format
        self.logLevel = level
        self.metadataProvider = metadataProvider
        self.clock = clock
        self.write = write
    }

    /// Makes this the handler of all loggers; call it once, before the first logger is created.
    package static func bootstrap(format: LogFormat, level: Logger.Level) {
        LoggingSystem.bootstrap { label in
            Self(label: label, format: format, level: level)
        }
    }

    package subscript(metadataKey key: String) -> Logger.MetadataValue? {
        get { metadata[key] }
        set { metadata[key] = newValue }
    }

    package func log(event: LogEvent) {
        var fields = metadata
        if let provided = metadataProvider?.get() { fields.merge(provided) { _, new in new } }
        if let own = event.metadata { fields.merge(own) { _, new in new } }
        if let error = event.error, fields["error"] == nil { fields["error"] = "\(error)" }
        var line = LogLine(
            format,
            time: LogTimestamp.text(milliseconds: clock()),
            level: event.level,
            message: event.message.description,
            logger: label
        )
        let sorted = fields.sorted { $0.key < $1.key }
        for (name, value) in format == .text ? ReadableLog.fields(sorted) : sorted {
            line.add(name, value)
        }
        write(line.finished())
    }
}
