import Foundation
import TestSupport

/// Finds the files of scripts.
enum ScriptFiles {
    /// Our own scripts, next to this file.
    static let own = folder + "/Scripts"

    /// The folders with the scripts of Prometheus and with others that have its answers, next to the package.
    static let references = ["testdata", "cases"].map {
        Checkout.file("../shared/promql/" + $0).path
    }

    private static let folder = URL(filePath: #filePath).deletingLastPathComponent().path

    static func exist(in folder: String) -> Bool { FileManager.default.fileExists(atPath: folder) }

    /// The paths of the scripts in a folder, sorted.
    static func paths(in folder: String) throws -> [String] {
        try FileManager.default.contentsOfDirectory(atPath: folder)
            .filter { $0.hasSuffix(".test") }.sorted().map { folder + "/" + $0 }
    }

    static func text(_ path: String) throws -> String {
        try String(contentsOfFile: path, encoding: .utf8)
    }

    /// The last part of a path.
    static func name(_ path: String) -> String { URL(filePath: path).lastPathComponent }
}
