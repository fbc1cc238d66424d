internal import Foundation

/// The file that saves the newest known ``ServerPosition``, so that the next run can reject outdated servers.
package struct PositionFile: Sendable {
    private let path: String

    /// - Parameter directory: Where the process has its data.
    package init(directory: String) { path = directory + "/database" }

    /// Reads the file; nil if no run has written it, or if it is damaged.
    package func read() -> ServerPosition? {
        (try? String(contentsOfFile: path, encoding: .utf8)).flatMap(ServerPosition.init)
    }

    func write(_ position: ServerPosition) throws {
        try "\(position)\n".write(toFile: path, atomically: true, encoding: .utf8)
    }
}
