import Foundation
import TestSupport

/// The Swift sources of the package, by target.
struct SourceTree {
    struct File {
        /// Begins with the name of the target.
        let path: String
        let lines: [Substring]

        /// Modules that the file imports, whatever the access level.
        var imports: [String] {
            lines.compactMap { line in
                let words = line.split(separator: " ")
                guard let keyword = words.firstIndex(of: "import"), keyword <= 1,
                    keyword + 1 < words.count,
                    keyword == 0 || ["public", "package", "internal"].contains(words[0])
                else { return nil }
                let kinds = [
                    "struct", "class", "enum", "protocol", "func", "var", "let", "typealias",
                ]
                let name = kinds.contains(String(words[keyword + 1])) ? keyword + 2 : keyword + 1
                guard name < words.count else { return nil }
                return words[name].split(separator: ".").first.map(String.init)
            }
        }

        /// The lines without comments.
        var code: [Substring] {
            lines.filter { !$0.drop { $0 == " " }.hasPrefix("//") }
        }
    }

    /// By target.
    private(set) var files: [String: [File]] = [:]
    /// The layer of each target, also of those without Swift.
    private(set) var layers: [String: Layer] = ["SchemaMigrations": .storage]

    static func read() throws -> SourceTree {
        var tree = SourceTree()
        for layer in Layer.allCases {
            let folder = Checkout.file(layer.folder)
            for target in try FileManager.default.contentsOfDirectory(atPath: folder.path) {
                tree.layers[target] = layer
                tree.files[target] = try files(in: folder.appending(path: target))
            }
        }
        return tree
    }

    private static func files(in folder: URL) throws -> [File] {
        try FileManager.default.subpathsOfDirectory(atPath: folder.path)
            .filter { $0.hasSuffix(".swift") }.map { name in
                let text = try String(contentsOf: folder.appending(path: name), encoding: .utf8)
                return File(
                    path: "\(folder.lastPathComponent)/\(name)",
                    lines: text.split(separator: "\n", omittingEmptySubsequences: false)
                )
            }
    }
}
