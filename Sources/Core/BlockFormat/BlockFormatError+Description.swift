extension BlockFormatError: CustomStringConvertible {
    /// The position of the damage in the block; nil if no single page is affected.
    public var location: BlockLocation? {
        switch self {
        case .notABlock, .unsupportedVersion: BlockLocation(section: .directory, page: 0)
        case .suppliedSizeMismatch(let location, _, _), .checksumMismatch(let location, _, _),
            .decompressionFailed(let location, _), .sizeMismatch(let location, _, _),
            .truncated(let location, _, _), .invalidField(let location, _, _),
            .trailingBytes(let location, _), .damagedColumn(let location, _),
            .damagedValue(let location, _):
            location
        case .missingColumn, .missingHistograms, .cancelled: nil
        }
    }

    /// A description of the error without its position.
    public var problem: String {
        switch self {
        case .notABlock(let found): "not a block: it begins with \(found)"
        case .unsupportedVersion(let found):
            "version \(found) is not supported, only \(BlockLayout.floatsVersion) to \(BlockLayout.version)"
        case .suppliedSizeMismatch(_, let expected, let found):
            "got \(found) bytes or ranges, expected \(expected)"
        case .checksumMismatch(_, let expected, let found):
            "the checksum is \(Self.hexadecimal(found)), expected \(Self.hexadecimal(expected))"
        case .decompressionFailed(_, let code): "zstd cannot decompress it (error \(code))"
        case .sizeMismatch(_, let expected, let found):
            "the decompressed size is \(found) bytes, expected \(expected)"
        case .truncated(_, let needed, let available):
            "a field needs \(needed) bytes, but only \(available) are left"
        case .invalidField(_, let field, let found):
            "the field \(field.rawValue) has the invalid value \(found)"
        case .trailingBytes(_, let count): "there are \(count) bytes after the last field"
        case .damagedColumn(_, let error): "a column of samples cannot be read: \(error)"
        case .damagedValue(_, let error): "an entry cannot be read: \(error)"
        case .missingColumn(let section, let column):
            "column \(column) of section \(section) is missing"
        case .missingHistograms(let row, let count):
            "\(count) histograms of row \(row) are missing"
        case .cancelled: "reading was cancelled"
        }
    }

    public var description: String { location.map { "\($0): \(problem)" } ?? problem }

    private static func hexadecimal(_ word: UInt64) -> String {
        let digits = String(word, radix: 16)
        return String(repeating: "0", count: 16 - digits.count) + digits
    }
}

extension BlockLocation: CustomStringConvertible {
    public var description: String { "section \(section), page \(page), offset \(offset)" }
}
