/// Comparisons of user-supplied strings by their UTF-8 bytes; see ``ByteString``.
extension String {
    package func hasSameBytes(as other: String) -> Bool { ByteString(self) == ByteString(other) }
}

extension Sequence<String> {
    package func contains(bytesOf text: String) -> Bool { contains { $0.hasSameBytes(as: text) } }

    /// Whether both sequences have the same strings, byte for byte, in the same order.
    package func hasSameBytes(as other: some Sequence<String>) -> Bool {
        elementsEqual(other) { $0.hasSameBytes(as: $1) }
    }

    package func sortedByBytes() -> [String] { sorted { ByteString($0) < ByteString($1) } }

    /// The strings in the order of their bytes, without duplicates.
    package func distinctByBytes() -> [String] {
        Set(lazy.map { ByteString($0) }).sorted().map(\.string)
    }
}
