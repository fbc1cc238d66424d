internal import Glibc
internal import Synchronization

/// The file `identity` in a log's directory, which holds the log's random ID and its ``State``.
///
/// The file has one line, which `docs/reference/formats/write-ahead-log.md` describes.
package final class LogIdentityFile: Sendable {
    /// The contents of the file besides the ID.
    package struct State: Sendable, Equatable {
        /// Whether the log is known to hold all samples that its ingester has acknowledged and that are not in a block
        /// yet.
        package var isComplete: Bool
        /// A number that increases as the log grows.
        ///
        /// Each new stamp is written to this file first, and then to the store, so the log's stamp is normally at least
        /// the store's. A log with a smaller stamp must be an outdated copy.
        package var stamp: Int64
        /// The time before which all accepted samples are in the store, in milliseconds since the Unix epoch; 0 if not
        /// known.
        ///
        /// Each new time is written to the store first, and then to this file, so the store's time is normally at least
        /// this one. A store with an earlier time must be an outdated copy. Only a standalone `engram` sets this value.
        package var storedThrough: Int64

        package init(isComplete: Bool, stamp: Int64 = 0, storedThrough: Int64 = 0) {
            self.isComplete = isComplete
            self.stamp = stamp
            self.storedThrough = storedThrough
        }
    }

    package let id: String
    /// The state when the file was opened.
    package let initial: State
    private let directory: String
    private let saved: Mutex<State>
    /// Serializes replacements of the file; it is a separate lock so that readers of the state do not wait for the
    /// disk.
    private let saving = Mutex(())

    /// The maximum size of the file's line, in bytes.
    private static let maximumSize = 128

    /// Reads the file, or gives the log a new ID.
    ///
    /// - Parameters:
    ///   - directory: The directory of a log that this process has opened.
    ///   - hasSegments: Whether an earlier process has left segments. If not, the log gets a new ID, and an existing
    ///     file is ignored.
    package init(directory: String, hasSegments: Bool) throws(FileLogError) {
        self.directory = directory
        let words = hasSegments ? try Self.read(directory + "/identity") : []
        let found = words.flatMap(Self.parse)
        id = found?.id ?? String(UInt128.random(in: 0 ... .max), radix: 16)
        // If there are segments but no identity file, an earlier version of Engram wrote the log. Such a log counts as
        // complete.
        initial = found?.state ?? State(isComplete: words == nil)
        saved = Mutex(initial)
        if found == nil { try write(initial) }
    }

    /// The state on stable storage.
    package var state: State { saved.withLock { $0 } }

    /// Applies `change` to the state and replaces the file, which is on stable storage when the call returns.
    package func save(_ change: (inout State) -> Void) throws(FileLogError) {
        try saving.withLock { _ throws(FileLogError) in
            var state = state
            change(&state)
            try write(state)
            saved.withLock { [state] in $0 = state }
        }
    }

    private func write(_ state: State) throws(FileLogError) {
        let (path, unfinished) = (directory + "/identity", directory + "/identity.new")
        let word = state.isComplete ? "complete" : "incomplete"
        let line = Array("\(id) \(word) \(state.stamp) \(state.storedThrough)\n".utf8)
        let file = open(unfinished, O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0o640)
        guard file >= 0 else { throw .system(operation: "create", path: unfinished, code: errno) }
        defer { close(file) }
        guard Glibc.write(file, line, line.count) == line.count, fsync(file) == 0,
            rename(unfinished, path) == 0
        else { throw .system(operation: "write", path: path, code: errno) }
        try LocalDirectory.sync(directory)
    }

    /// The words of the file; nil if it does not exist.
    private static func read(_ path: String) throws(FileLogError) -> [String]? {
        let file = open(path, O_RDONLY | O_CLOEXEC)
        if file < 0, errno == ENOENT { return nil }
        guard file >= 0 else { throw .system(operation: "open", path: path, code: errno) }
        defer { close(file) }
        var bytes = [UInt8](repeating: 0, count: maximumSize)
        let count = Glibc.read(file, &bytes, maximumSize)
        guard count >= 0 else { throw .system(operation: "read", path: path, code: errno) }
        return String(decoding: bytes[..<count], as: UTF8.self)
            .split(whereSeparator: \.isWhitespace).map(String.init)
    }

    /// Parses the words of the file; nil if the file is damaged.
    private static func parse(_ words: [String]) -> (id: String, state: State)? {
        let numbers = words.count == 2 ? [0, 0] : words.dropFirst(2).map { Int64($0) }
        guard numbers.count == 2, let stamp = numbers[0], let stored = numbers[1], stamp < 1 << 62,
            words[0].utf8.allSatisfy({ isxdigit(Int32($0)) != 0 })
        else { return nil }
        let isComplete = words[1] == "complete"
        return (words[0], State(isComplete: isComplete, stamp: stamp, storedThrough: stored))
    }
}
