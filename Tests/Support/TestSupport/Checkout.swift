package import Foundation

/// The files of this repository, for tests that read documents, scripts or the data of other tests.
package enum Checkout {
    private static let root = URL(filePath: #filePath).deletingLastPathComponent()
        .appending(path: "../../..").standardized

    /// - Parameter path: From the folder that has `Package.swift`.
    package static func file(_ path: String) -> URL { root.appending(path: path).standardized }
}
