package import MetricsModel

/// A map from names to strings, such as the annotations of an alert.
///
/// Unlike in a dictionary of strings, names and texts are compared by their bytes. Unlike in `Labels`, texts may be empty.
package struct TextMap: Sendable, Hashable {
    private struct Entry: Hashable {
        let name: ByteString
        let text: ByteString
    }

    /// Sorted by name.
    private let entries: [Entry]
    /// The bytes of all names and texts.
    let size: Int

    /// Creates a map from pairs; if a name occurs twice, the last pair wins.
    package init(_ pairs: some Sequence<(String, String)>) {
        var entries = pairs.map { Entry(name: ByteString($0), text: ByteString($1)) }
        if zip(entries, entries.dropFirst()).contains(where: { $0.name >= $1.name }) {
            let last = Dictionary(entries.map { ($0.name, $0) }) { _, last in last }
            entries = last.values.sorted { $0.name < $1.name }
        }
        self.entries = entries
        size = entries.reduce(0) { $0 + $1.name.string.utf8.count + $1.text.string.utf8.count }
    }

    package init(_ labels: Labels) { self.init(labels.pairs.map { ($0.name, $0.value) }) }

    package var count: Int { entries.count }

    package var isEmpty: Bool { entries.isEmpty }

    /// Sorted by name.
    package var pairs: [(String, String)] { entries.map { ($0.name.string, $0.text.string) } }

    /// The entries whose name and text are not empty.
    package var labels: Labels {
        var key: [UInt8] = []
        for var (name, text) in pairs where !name.isEmpty && !text.isEmpty {
            name.withUTF8 { name in
                text.withUTF8 { SeriesKey.append(name: name, value: $0, to: &key) }
            }
        }
        return Labels(unchecked: key)
    }

    package subscript(name: String) -> String? {
        let name = ByteString(name)
        var (low, high) = (0, entries.count)
        while low < high {
            let middle = (low + high) / 2
            if entries[middle].name < name { low = middle + 1 } else { high = middle }
        }
        return low < entries.count && entries[low].name == name ? entries[low].text.string : nil
    }

    /// Returns the entries that are in both maps with the same name and text.
    package func intersection(_ other: TextMap) -> TextMap {
        TextMap(pairs.filter { other[$0].map(ByteString.init(_:)) == ByteString($1) })
    }
}

extension TextMap: ExpressibleByDictionaryLiteral {
    package init(dictionaryLiteral elements: (String, String)...) { self.init(elements) }
}

/// A map is encoded as a JSON object, or as a list of pairs if an object would lose entries.
///
/// Swift's coders merge keys that are equal as strings but differ in their bytes, so a map with such names needs the
/// list form.
extension TextMap: Codable {
    package init(from decoder: any Decoder) throws {
        let container = try decoder.singleValueContainer()
        if let object = try? container.decode([String: String].self) {
            self.init(object.map { ($0.key, $0.value) })
            return
        }
        self.init(
            try container.decode([[String]].self).map { pair in
                guard pair.count == 2 else {
                    throw DecodingError.dataCorruptedError(
                        in: container,
                        debugDescription: "a pair has \(pair.count) texts"
                    )
                }
                return (pair[0], pair[1])
            }
        )
    }

    package func encode(to encoder: any Encoder) throws {
        var container = encoder.singleValueContainer()
        let object = Dictionary(pairs) { first, _ in first }
        if object.count == count {
            try container.encode(object)
        } else {
            try container.encode(pairs.map { [$0, $1] })
        }
    }
}
