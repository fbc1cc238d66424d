internal import ConfigurationText
import Glibc
internal import Limits
internal import YAMLCoding

/// A YAML file with sections and keys, and the line of each key.
///
/// A key is either nested in its section (`listen:` under `http:`) or written with its full name (`http.listen:`).
struct ConfigurationFile {
    /// One key of the file.
    struct Entry {
        /// The full name of the key, such as `section.someKey`.
        let key: String
        /// The line number, starting at 1.
        let line: Int
        let value: YAMLNode
    }

    /// The maximum size of a file in bytes.
    static let maxSize = 1 << 20

    let path: String
    /// All keys except the tenant limits.
    let entries: [Entry]
    /// The tenant limits, kept separately because they have alternative names and may have structured values.
    let limits: [(name: LimitsReader.Name, value: YAMLNode)]

    /// Reads and parses a file.
    init(path: String) throws(ConfigurationError) {
        try self.init(path: path, bytes: YAMLFile.read(path, maxSize: Self.maxSize))
    }

    /// Parses the bytes of a file; `path` is for messages.
    init(path: String, bytes: [UInt8]) throws(ConfigurationError) {
        self.path = path
        guard let root = try YAMLFile.document(in: bytes, path: path) else {
            (entries, limits) = ([], [])
            return
        }
        (entries, limits) = try Self.entries(of: root, path: path)
    }

    /// The place of a key in the file.
    func source(of entry: Entry) -> ValueSource { .file(path: path, line: entry.line) }

    /// Keys of the section `limits` that are not tenant limits.
    private static let otherLimitKeys = Set(OverridesSettings.keys.map(\.name))

    /// The keys whose values may have lists and mappings in them.
    private static let structuredKeys = Set(
        ConfigurationKey.all.filter { $0.property.form == .structure }.map(\.name)
    )

    /// Returns all keys of a document with their full names, and separately its tenant limits.
    private static func entries(
        of root: YAMLNode,
        path: String
    ) throws(ConfigurationError) -> ([Entry], [(name: LimitsReader.Name, value: YAMLNode)]) {
        guard root.mapping != nil else {
            throw .fileMalformed(
                path: path,
                reason: "expected sections with keys at the top level"
            )
        }
        var entries: [Entry] = []
        var limits: [(name: LimitsReader.Name, value: YAMLNode)] = []
        var waiting: [(prefix: String, node: YAMLNode)] = [("", root)]
        while let (prefix, node) = waiting.popLast() {
            for entry in node.mapping ?? [] {
                // Truncate long names, because a section's name is copied into each of its keys. No valid key is that
                // long.
                let key = MessageLimits.excerpt(prefix + entry.name)
                let line = entry.position.line
                if key.hasPrefix("limits."), !otherLimitKeys.contains(key) {
                    let limit = LimitsReader.Name(
                        text: String(key.dropFirst("limits.".count)),
                        source: .file(path: path, line: line),
                        isMerged: entry.isMerged
                    )
                    limits.append((limit, entry.value))
                } else if entry.value.mapping != nil, !structuredKeys.contains(key) {
                    waiting.append((key + ".", entry.value))
                } else {
                    entries.append(Entry(key: key, line: line, value: entry.value))
                }
            }
        }
        return (entries.sorted { ($0.line, $0.key) < ($1.line, $1.key) }, limits)
    }
}
