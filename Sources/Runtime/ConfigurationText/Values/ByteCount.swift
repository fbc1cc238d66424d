/// A size in bytes, written `1048576`, `64KiB`, `100MiB`, or with decimal units `1MB`.
package struct ByteCount: Sendable, Hashable, Comparable, CustomStringConvertible {
    package var bytes: Int

    package init(bytes: Int) { self.bytes = bytes }

    private static let units: [(suffix: String, bytes: Int)] = [
        ("GiB", 1 << 30), ("MiB", 1 << 20), ("KiB", 1 << 10), ("GB", 1_000_000_000),
        ("MB", 1_000_000), ("KB", 1000), ("B", 1), ("", 1),
    ]

    /// Reads a size; nil if the text is malformed, negative or does not fit an `Int`.
    package init?(_ text: String) {
        guard let unit = Self.units.first(where: { text.hasSuffix($0.suffix) }) else { return nil }
        let digits = text.dropLast(unit.suffix.count)
        guard digits.utf8.allSatisfy({ $0 >= 0x30 && $0 <= 0x39 }), let number = Int(digits) else {
            return nil
        }
        let product = number.multipliedReportingOverflow(by: unit.bytes)
        guard !product.overflow else { return nil }
        bytes = product.partialValue
    }

    package static func < (left: Self, right: Self) -> Bool { left.bytes < right.bytes }

    /// The size as text, in the largest binary unit that divides it without remainder.
    package var description: String {
        for unit in Self.units.prefix(3) where bytes > 0 && bytes.isMultiple(of: unit.bytes) {
            return "\(bytes / unit.bytes)\(unit.suffix)"
        }
        return "\(bytes)"
    }

    /// `count` times 2²⁰ bytes.
    package static func mebibytes(_ count: Int) -> Self { Self(bytes: count << 20) }
}
