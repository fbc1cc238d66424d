internal import MetricsModel
internal import Synchronization

/// Prevents crash loops by suspending work during which the process has crashed twice.
///
/// A small file lists the running work. Suspended work is retried after a wait, because the crashes may have had
/// another cause. The wait doubles with each further crash.
package final class CrashGuard: Sendable {
    /// The error thrown for suspended work.
    package struct Quarantined: Error, CustomStringConvertible {
        package let description: String
    }

    private struct Entry {
        var deathCount = 0
        var isRunning = false
        /// The work does not run before this time, in milliseconds since the Unix epoch.
        var notBefore = Int64.min
    }

    /// The wait after the second crash, and the maximum wait, in milliseconds.
    private static let wait: (first: Int64, longest: Int64) = (600_000, 21_600_000)

    private let entries: Mutex<[ByteString: Entry]>
    private let save: @Sendable (String?) -> Void
    private let now: @Sendable () -> Int64

    /// - Parameters:
    ///   - text: The contents of the guard's file, as the previous process left it; nil if there is no file. Unreadable
    ///     lines are ignored.
    ///   - now: Returns the time in milliseconds since the Unix epoch.
    ///   - save: Replaces the contents of the file, or removes the file if it is called with nil.
    package init(
        text: String?,
        now: @escaping @Sendable () -> Int64,
        save: @escaping @Sendable (String?) -> Void
    ) {
        var entries: [ByteString: Entry] = [:]
        for line in (text ?? "").split(separator: "\n") {
            let fields = line.split(separator: "\t")
            guard fields.count == 4, let deathCount = UInt8(fields[1]), let time = Int64(fields[3])
            else { continue }
            var entry = Entry(deathCount: min(Int(deathCount), 16), notBefore: time)
            if fields[2] == "running" {
                entry.deathCount += 1
                let wait = min(Self.wait.first << (entry.deathCount - 2), Self.wait.longest)
                if entry.deathCount >= 2 { entry.notBefore = now() + wait }
            }
            entries[bytesOf: String(fields[0])] = entry
        }
        self.entries = Mutex(entries)
        self.now = now
        self.save = save
        if !entries.isEmpty { save(Self.text(entries)) }
    }

    /// Runs work, unless it is suspended.
    ///
    /// - Parameter name: Identifies the work, even across restarts; it must not contain tabs or line breaks.
    /// - Throws: ``Quarantined``, or the error of the work.
    package func run<Value>(_ name: String, _ work: () async throws -> Value) async throws -> Value
    {
        try begin(name)
        var hasSucceeded = false
        defer { end(name, hasSucceeded: hasSucceeded) }
        let value = try await work()
        hasSucceeded = true
        return value
    }

    private func begin(_ name: String) throws(Quarantined) {
        let now = now()
        try entries.withLock { entries throws(Quarantined) in
            // Ignore a wait beyond the maximum, which can only result from a clock that was set back.
            if let entry = entries[bytesOf: name], now < entry.notBefore,
                entry.notBefore <= now + Self.wait.longest
            {
                throw Quarantined(
                    description:
                        "the process has died \(entry.deathCount) times during the \(name), "
                        + "which is set aside until \(CalendarDate.text(milliseconds: entry.notBefore)); "
                        + "its samples are kept"
                )
            }
            entries[ByteString(name), default: Entry()].isRunning = true
            save(Self.text(entries))
        }
    }

    private func end(_ name: String, hasSucceeded: Bool) {
        entries.withLock { entries in
            entries[bytesOf: name]?.isRunning = false
            if hasSucceeded || entries[bytesOf: name]?.deathCount == 0 {
                entries[bytesOf: name] = nil
            }
            save(entries.isEmpty ? nil : Self.text(entries))
        }
    }

    private static func text(_ entries: [ByteString: Entry]) -> String {
        entries.sorted { $0.key < $1.key }.map { name, entry in
            "\(name.string)\t\(entry.deathCount)\t\(entry.isRunning ? "running" : "waiting")\t\(entry.notBefore)\n"
        }.joined()
    }
}

extension CrashGuard {
    /// A guard that remembers nothing, and so never suspends work.
    package static var none: CrashGuard { CrashGuard(text: nil, now: { 0 }, save: { _ in }) }
}
