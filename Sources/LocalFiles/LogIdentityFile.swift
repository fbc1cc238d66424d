internal import Glibc

/// The file `identity` among the segments of a log: a random name of the log, and whether the log is complete.
///
/// It has one line, the name and `complete` or `incomplete`. A log is incomplete if it may lack samples that its ingester
/// has acknowledged and that are in no block.
public struct LogIdentityFile: Sendable {
    public let id: String
    /// What the file said when it was opened.
    public let wasComplete: Bool
    private let directory: String

    /// The length of the longest line.
    private static let maximumSize = 64

    /// Reads the file, or gives the log a new name.
    ///
    /// - Parameters:
    ///   - directory: The directory of a log that this process has opened.
    ///   - hasSegments: Whether an earlier process has left segments. If not, the log is new whatever the file says.
    public init(directory: String, hasSegments: Bool) throws(FileLogError) {
        self.directory = directory
        let words = hasSegments ? try Self.read(directory + "/identity") : []
        if let words, words.count == 2, words[0].utf8.allSatisfy({ isxdigit(Int32($0)) != 0 }) {
            (id, wasComplete) = (words[0], words[1] == "complete")
            return
        }
        id = String(UInt128.random(in: 0 ... .max), radix: 16)
        // Segments without the file are those of an earlier version.
        wasComplete = words == nil
        try save(isComplete: wasComplete)
    }

    /// Replaces the file; it is on stable storage when the call returns.
    public func save(isComplete: Bool) throws(FileLogError) {
        let (path, unfinished) = (directory + "/identity", directory + "/identity.new")
        let line = Array("\(id) \(isComplete ? "complete" : "incomplete")\n".utf8)
        let file = open(unfinished, O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0o640)
        guard file >= 0 else { throw .system(operation: "create", path: unfinished, code: errno) }
        defer { close(file) }
        guard write(file, line, line.count) == line.count, fsync(file) == 0,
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
}
