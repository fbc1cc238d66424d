import Foundation
import PromQL
import TestSupport

/// The reference files with valid and invalid queries, if they exist next to the package.
struct ReferenceCorpus {
    /// One line of a file: the language features from its first column, and its other columns decoded from JSON.
    struct Entry {
        var features: LanguageFeatures
        var columns: [String]
    }

    let entries: [Entry]

    /// - Returns: nil if the file is absent.
    init?(file: String) throws {
        guard Self.isPresent(file) else { return nil }
        let text = try Self.text(of: file)
        entries = try text.split(separator: "\n").filter { !$0.hasPrefix("#") }.map { line in
            let fields = line.split(separator: "\t", omittingEmptySubsequences: false)
            return Entry(
                // The reference is Prometheus 3.14, which has only this feature by default.
                features: fields[0] == "exp" ? .all : .durationExpressions,
                columns: try fields.dropFirst().map {
                    try JSONDecoder().decode(String.self, from: Data($0.utf8))
                }
            )
        }
    }

    static func isPresent(_ file: String) -> Bool { url(of: file) != nil }

    static func text(of file: String) throws -> String {
        guard let url = url(of: file) else { throw CocoaError(.fileNoSuchFile) }
        return try String(contentsOf: url, encoding: .utf8)
    }

    private static func url(of file: String) -> URL? {
        let url = Checkout.file("../shared/promql/\(file)")
        return FileManager.default.fileExists(atPath: url.path) ? url : nil
    }
}
