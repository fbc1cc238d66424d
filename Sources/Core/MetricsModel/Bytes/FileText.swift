/// Decodes text files in the encodings that editors and shells use.
///
/// These are UTF-8, with or without a byte-order mark, and UTF-16, which Notepad and PowerShell write on Windows.
public enum FileText {
    private enum Encoding {
        case utf8
        case utf16(isBigEndian: Bool)
    }

    /// The text of a file, without the byte-order mark.
    public static func decode(_ bytes: [UInt8]) throws(FileTextError) -> String {
        let (encoding, markSize) = Self.encoding(of: bytes)
        return switch encoding {
        case .utf8: try utf8(bytes, from: markSize)
        case .utf16(let isBigEndian): try utf16(bytes, from: markSize, isBigEndian)
        }
    }

    /// The encoding, and the size of the byte-order mark.
    ///
    /// UTF-16 without a mark is detected by a zero byte in the first character. That character is ASCII in all files
    /// that we read, and UTF-8 text has no zero bytes.
    private static func encoding(of bytes: [UInt8]) -> (Encoding, markSize: Int) {
        if bytes.starts(with: [0xEF, 0xBB, 0xBF]) { return (.utf8, 3) }
        if bytes.starts(with: [0xFF, 0xFE]) { return (.utf16(isBigEndian: false), 2) }
        if bytes.starts(with: [0xFE, 0xFF]) { return (.utf16(isBigEndian: true), 2) }
        guard bytes.count >= 2, (bytes[0] == 0) != (bytes[1] == 0) else { return (.utf8, 0) }
        return (.utf16(isBigEndian: bytes[0] == 0), 0)
    }

    private static func utf8(
        _ bytes: [UInt8],
        from start: Int
    ) throws(FileTextError) -> String {
        var wrong = bytes.firstIndex(of: 0)
        do throws(UTF8.ValidationError) {
            _ = try UTF8Span(validating: bytes.span)
        } catch {
            wrong = min(wrong ?? .max, error.byteOffsets.lowerBound)
        }
        guard let wrong else { return String(decoding: bytes[start...], as: UTF8.self) }
        let line = bytes[..<wrong].count { $0 == UInt8(ascii: "\n") } + 1
        throw FileTextError(encoding: "UTF-8", offset: wrong, byte: bytes[wrong], line: line)
    }

    private static func utf16(
        _ bytes: [UInt8],
        from start: Int,
        _ isBigEndian: Bool
    ) throws(FileTextError) -> String {
        let units = stride(from: start, to: bytes.count - 1, by: 2).map { index in
            let (first, second) = (UInt16(bytes[index]), UInt16(bytes[index + 1]))
            return isBigEndian ? first << 8 | second : second << 8 | first
        }
        var wrong = units.indices.first { isWrong($0, in: units) }
        // An odd byte count leaves an incomplete code unit at the end.
        if wrong == nil, !bytes.count.isMultiple(of: 2) { wrong = units.count }
        guard let wrong else { return String(decoding: units, as: UTF16.self) }
        let offset = start + 2 * wrong
        let line = units[..<wrong].count { $0 == UInt16(UInt8(ascii: "\n")) } + 1
        throw FileTextError(encoding: "UTF-16", offset: offset, byte: bytes[offset], line: line)
    }

    /// Whether the UTF-16 code unit at `index` is zero or an unpaired surrogate.
    private static func isWrong(_ index: Int, in units: [UInt16]) -> Bool {
        let unit = units[index]
        if UTF16.isLeadSurrogate(unit) {
            return index + 1 == units.count || !UTF16.isTrailSurrogate(units[index + 1])
        }
        return unit == 0
            || UTF16.isTrailSurrogate(unit)
                && (index == 0 || !UTF16.isLeadSurrogate(units[index - 1]))
    }
}

/// The error for a file that is not valid text; it names the first invalid byte.
public struct FileTextError: Error, Equatable, CustomStringConvertible {
    /// The encoding that the file seems to have.
    public let encoding: String
    /// The byte offset, starting at 0.
    public let offset: Int
    public let byte: UInt8
    /// The line number, starting at 1.
    public let line: Int

    public var description: String {
        let digits = String(byte, radix: 16, uppercase: true)
        return
            "line \(line), byte \(offset + 1) of the file: 0x\(byte < 16 ? "0" : "")\(digits) is "
            + "not \(encoding) text; save the file as UTF-8"
    }
}
