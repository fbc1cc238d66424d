import Foundation
import TestSupport

/// The Swift sources of the package, by target.
struct SourceTree {
    struct File {
        /// The file's path, which begins with the name of its target.
        let path: String
        /// The lines without comments.
        let code: [Substring]
        /// The lines of ``code`` as one string.
        let text: String
        /// Modules that the file imports, whatever the access level.
        let imports: [String]

        init(path: String, lines: [Substring]) {
            self.path = path
            code = lines.filter { line in
                line.withCString { strncmp($0 + strspn($0, " "), "//", 2) != 0 }
            }
            text = code.joined(separator: " ")
            imports = Self.imports(in: code.filter { $0.hasBytes(of: "import ") })
        }

        /// The lines of code that have one of the words.
        func lines(with words: [String]) -> [Substring] {
            let present = words.filter(text.hasBytes)
            return present.isEmpty ? [] : code.filter { present.contains(where: $0.hasBytes) }
        }

        private static func imports(in lines: [Substring]) -> [String] {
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
    }

    /// The source files, by target name.
    private(set) var files: [String: [File]] = [:]
    /// The layer of each target, also of those without Swift.
    private(set) var layers: [String: Layer] = ["SchemaMigrations": .storage]

    /// The files are read once for all tests.
    static func read() throws -> SourceTree { try shared.get() }

    private static let shared = Result {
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

    static func files(in folder: URL) throws -> [File] {
        try FileManager.default.subpathsOfDirectory(atPath: folder.path)
            .filter { $0.hasSuffix(".swift") }.map { name in
                let text = try String(contentsOf: folder.appending(path: name), encoding: .utf8)
                return File(
                    path: "\(folder.lastPathComponent)/\(name)",
                    lines: text.components(separatedBy: "\n").map { $0[...] }
                )
            }
    }
}

extension StringProtocol {
    /// Like `contains`, which compares characters and is too slow for all sources.
    func hasBytes(of word: String) -> Bool { withCString { strstr($0, word) != nil } }
}
