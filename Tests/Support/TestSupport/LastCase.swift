import Foundation

/// A file with the current input of a random test, so that the input can be found after a crash.
package final class LastCase {
    /// The path of the file, in the temporary directory.
    package let path: String

    package init(_ name: String) {
        path =
            FileManager.default.temporaryDirectory
            .appendingPathComponent(
                "engram-fuzz-\(name)-\(ProcessInfo.processInfo.processIdentifier)"
            )
            .path
        print("\(name): the input of the moment is in \(path)")
    }

    deinit { try? FileManager.default.removeItem(atPath: path) }

    package func record(_ text: String) {
        try? Data(text.utf8).write(to: URL(fileURLWithPath: path))
    }
}
