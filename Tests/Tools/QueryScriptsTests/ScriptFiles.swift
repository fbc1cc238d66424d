import Foundation
import TestSupport

/// Finds the files of scripts.
enum ScriptFiles {
    /// Our own scripts, next to this file.
    static let own = folder + "/Scripts"

    /// The folder with the scripts of Prometheus: in the checkout that `PROMETHEUS_CHECKOUT` names, or else next to
    /// the package.
    static let prometheus =
        prometheusCheckout.map { $0 + "/promql/promqltest/testdata" }
        ?? Checkout.file("../shared/promql/testdata").path

    static let prometheusCheckout = ProcessInfo.processInfo.environment["PROMETHEUS_CHECKOUT"]
        .flatMap { $0.isEmpty ? nil : NSString(string: $0).expandingTildeInPath }

    /// The folder with further scripts that have the results of Prometheus, next to the package.
    static let recorded = Checkout.file("../shared/promql/cases").path

    /// The paths of the scripts in both folders, as far as they exist.
    static let references = [prometheus, recorded].flatMap { (try? paths(in: $0)) ?? [] }

    private static let folder = URL(filePath: #filePath).deletingLastPathComponent().path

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
