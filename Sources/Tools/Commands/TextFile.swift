internal import Foundation
internal import MetricsModel

/// Files that people write and commands read.
enum TextFile {
    /// - Throws: The cause, without the path.
    static func read(_ path: String) throws(CommandFailure) -> String {
        guard access(path, R_OK) == 0 else {
            throw CommandFailure(String(cString: strerror(errno)).lowercased())
        }
        do {
            return try FileText.decode([UInt8](Data(contentsOf: URL(fileURLWithPath: path))))
        } catch {
            throw CommandFailure("\(error)")
        }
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
