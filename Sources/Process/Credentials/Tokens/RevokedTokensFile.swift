internal import Foundation

/// The file that tells the next run of a process which access tokens were revoked; each line holds one token ID.
struct RevokedTokensFile: Sendable {
    private let path: String

    /// - Parameter directory: Where the process has its data.
    init(directory: String) { path = directory + "/revoked-tokens" }

    /// Reads the revoked tokens; empty if no run has written the file.
    func read() -> [String] {
        let text = (try? String(contentsOfFile: path, encoding: .utf8)) ?? ""
        return text.split(separator: "\n").map(String.init)
    }

    func write(_ ids: [String]) throws {
        try ids.map { $0 + "\n" }.joined().write(toFile: path, atomically: true, encoding: .utf8)
    }
}
