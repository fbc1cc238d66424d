internal import Foundation
internal import MetricsModel

/// A small text file, and the configuration key or environment variable that names it.
struct NamedFile: Sendable, Equatable {
    let path: String
    let namedBy: String

    private static let maximumSize = 1 << 20

    var exists: Bool { access(path, F_OK) == 0 }

    /// Reads the file and returns its text without surrounding white space; throws if it is empty.
    func read() throws(S3SetupError) -> String {
        guard access(path, R_OK) == 0 else {
            throw error(String(cString: strerror(errno)).lowercased())
        }
        let bytes: Data
        do {
            let file = try FileHandle(forReadingFrom: URL(fileURLWithPath: path))
            defer { try? file.close() }
            bytes = try file.read(upToCount: Self.maximumSize + 1) ?? Data()
        } catch {
            throw self.error("it is not a file that can be read")
        }
        guard bytes.count <= Self.maximumSize else {
            throw error("it has more than \(Self.maximumSize) bytes")
        }
        guard let text = try? FileText.decode([UInt8](bytes)).trimmed else {
            throw error("it is not text")
        }
        guard !text.isEmpty else { throw error("it is empty") }
        return text
    }

    func error(_ reason: String) -> S3SetupError { S3SetupError("\(path) (\(namedBy)): \(reason)") }
}
