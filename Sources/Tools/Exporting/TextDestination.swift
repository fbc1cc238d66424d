internal import Foundation

/// Standard output, or a text file that is renamed to its final name once it is complete.
final class TextDestination {
    /// The final path of the file; nil for standard output.
    private let path: String?
    private let file: OutputFile

    private static let unfinished = ".unfinished"

    /// - Parameter path: The path of a file that must not exist yet, or `-` for standard output.
    init(_ path: String) throws {
        guard path != "-" else {
            self.path = nil
            file = .standardOutput
            return
        }
        self.path = path
        try Self.checkIsFree(path)
        guard !Self.exists(path + Self.unfinished) else {
            throw ExportError(
                "\(path + Self.unfinished) is of an export that runs or was killed; remove it, or name another file"
            )
        }
        file = try OutputFile(creating: path + Self.unfinished)
    }

    var size: Int { file.size }

    func append(_ text: [UInt8]) throws { try file.append(text) }

    func finish() throws {
        guard let path else { return }
        try file.synchronize()
        try Self.checkIsFree(path)
        guard rename(path + Self.unfinished, path) == 0 else {
            throw ExportError.system("create", path)
        }
        try OutputFile.synchronize(folder: URL(filePath: path).deletingLastPathComponent().path)
    }

    func discard() {
        if let path {
            unlink(path + Self.unfinished)
        } else if file.size > 0 {
            // Output written to a pipe cannot be removed, so append a line that both OpenMetrics and JSON parsers
            // reject.
            try? file.append(Array("\n{ the export has failed, and is not complete\n".utf8))
        }
    }

    private static func checkIsFree(_ path: String) throws {
        if exists(path) {
            throw ExportError("\(path) exists; name a new file, or - for standard output")
        }
    }

    /// Whether a path exists, even as a dangling symbolic link.
    private static func exists(_ path: String) -> Bool {
        var status = stat()
        return lstat(path, &status) == 0
    }
}
