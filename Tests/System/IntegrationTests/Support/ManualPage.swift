import Foundation
import TestSupport

/// A Markdown file of this repository.
struct ManualPage {
    let text: String
    /// The fenced code blocks, including those in lists.
    let blocks: [Block]

    /// - Parameter path: From the root of the repository.
    init(_ path: String) throws {
        text = try String(contentsOf: Checkout.file(path), encoding: .utf8)
        let lines = text.components(separatedBy: "\n")
        let fences = lines.indices.filter { lines[$0].drop(while: \.isWhitespace).hasPrefix("```") }
        guard fences.count.isMultiple(of: 2) else {
            throw TestSupportError("a code block of \(path) is not closed")
        }
        blocks = stride(from: 0, to: fences.count, by: 2).map { index in
            let (opening, closing) = (fences[index], fences[index + 1])
            let indentation = lines[opening].prefix(while: \.isWhitespace).count
            return Block(
                location: "\(path):\(opening + 1)",
                language: String(lines[opening].dropFirst(indentation + 3)),
                text: lines[(opening + 1)..<closing].map { $0.dropFirst(indentation) }
                    .joined(separator: "\n")
            )
        }
    }

    /// The pages in the root of the repository and below `docs`.
    static func all() throws -> [Self] {
        let top = try FileManager.default.contentsOfDirectory(atPath: Checkout.file(".").path)
        let docs = try FileManager.default.subpathsOfDirectory(atPath: Checkout.file("docs").path)
        let paths = top + docs.map { "docs/" + $0 }
        return try paths.filter { $0.hasSuffix(".md") }.sorted().map(Self.init)
    }

    /// The texts of the blocks in one language.
    func code(in language: String) -> [String] {
        blocks.filter { $0.language == language }.map(\.text)
    }

    struct Block {
        /// The file and line, for messages.
        let location: String
        let language: String
        let text: String
    }
}
