internal import CZlib
internal import Foundation
internal import NIOCore
internal import WebInterface

/// The files of the web interface, in the executable or in a folder.
struct WebFiles: Sendable {
    struct File: Sendable {
        let text: String
        /// The gzip-compressed text; nil for a file from a folder, because such a file may change.
        let compressed: ByteBuffer?
    }

    /// The files by their paths, such as `explore/page.js`.
    let files: [String: File]
    /// A checksum of all files; it is part of their URLs, so that browsers can cache them forever.
    let version: String

    private init(_ files: [String: File]) {
        self.files = files
        let sorted = files.sorted { $0.key < $1.key }
        version = Self.checksum(of: sorted.flatMap { [$0.key, $0.value.text] })
    }

    static func checksum(of texts: [String]) -> String {
        var checksum: UInt = 0
        for var text in texts {
            checksum = text.withUTF8 { crc32_z(checksum, $0.baseAddress, $0.count) }
        }
        return String(checksum, radix: 36)
    }

    /// The files in the executable, bundled and compressed on first use.
    static let embedded = Result { try WebFiles(embeddedTexts().mapValues(compressed)) }

    /// The CSS of the web interface, for a page without scripts.
    static var plainStyle: String {
        let texts = embeddedTexts(joined: false)
        return ["style/base.css", "style/tables.css"].compactMap { texts[$0] }.joined()
    }

    /// The entry scripts that the browser loads; each is bundled with all its imports.
    private static let scripts = ["main.js", "data/worker.js"]

    static func embeddedTexts(joined: Bool = true) -> [String: String] {
        var texts: [String: String] = [:]
        for index in 0... {
            let file = engram_web_file_at(index)
            guard let path = file.path, let text = file.text else { break }
            texts[String(cString: path)] = String(cString: text)
        }
        guard joined else { return texts }
        return texts.merging(scripts.map { ($0, ModuleBundle.joined($0, of: texts)) }) { $1 }
    }

    private static func compressed(_ text: String) throws -> File {
        let bytes = try GzipStream.compress(ByteBuffer(string: text), isSmallest: true) {}
        return File(text: text, compressed: bytes)
    }

    /// The files as they are on the disk now.
    static func read(from directory: String) throws -> WebFiles {
        var files: [String: File] = [:]
        for path in try FileManager.default.subpathsOfDirectory(atPath: directory) {
            files[path] = file(path, in: directory)
        }
        return WebFiles(files)
    }

    /// One file as it is on the disk now; nil if it is not part of the interface.
    static func file(_ path: String, in directory: String) -> File? {
        guard contentType(of: path) != nil, !path.contains("..") else { return nil }
        let text = try? String(contentsOfFile: "\(directory)/\(path)", encoding: .utf8)
        return text.map { File(text: $0, compressed: nil) }
    }

    /// The content type for a file's extension; nil if the web interface has no files with that extension.
    static func contentType(of path: String) -> String? {
        switch path.split(separator: ".").last {
        case "html": "text/html; charset=utf-8"
        case "js": "text/javascript; charset=utf-8"
        case "css": "text/css; charset=utf-8"
        case "md": "text/plain; charset=utf-8"
        case "svg": "image/svg+xml"
        default: nil
        }
    }
}
