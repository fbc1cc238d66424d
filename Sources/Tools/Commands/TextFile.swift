internal import Foundation
internal import Glibc
internal import MetricsModel

/// Reads the text files that users pass to commands.
enum TextFile {
    /// The maximum number of bytes to read; a limit is needed because a pipe may never end.
    private static let maximumSize = 1 << 30

    /// - Parameter path: The path of a file or a pipe, or `-` for standard input.
    /// - Throws: A ``CommandFailure`` that gives the cause, but not the path.
    static func read(_ path: String) throws(CommandFailure) -> String {
        let file = path == "-" ? dup(STDIN_FILENO) : open(path, O_RDONLY | O_CLOEXEC)
        guard file >= 0 else { throw lastFailure }
        defer { close(file) }
        var bytes: [UInt8] = []
        var buffer = [UInt8](repeating: 0, count: 1 << 16)
        while case let count = Glibc.read(file, &buffer, buffer.count), count != 0 {
            guard count > 0 || errno == EINTR else { throw lastFailure }
            bytes += buffer.prefix(max(0, count))
            guard bytes.count <= maximumSize else {
                throw CommandFailure("it has more than \(maximumSize) bytes")
            }
        }
        do { return try FileText.decode(bytes) } catch { throw CommandFailure("\(error)") }
    }

    private static var lastFailure: CommandFailure {
        CommandFailure(String(cString: strerror(errno)).lowercased())
    }

    /// The access token in a file.
    static func readToken(_ path: String) throws(CommandFailure) -> String {
        do throws(CommandFailure) {
            return try read(path).trimmingCharacters(in: .whitespacesAndNewlines)
        } catch {
            throw CommandFailure("cannot read \(path): \(error)")
        }
    }
}
