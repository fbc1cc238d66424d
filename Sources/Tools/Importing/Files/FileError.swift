/// An error that prevents the import of a whole file.
package enum FileError: Error, Equatable, CustomStringConvertible {
    case unreadable(String)
    /// The compressed data is corrupt; its checksum is at the end, so the data before `offset` may be wrong too.
    case damaged(String, offset: Int)
    case empty
    case utf16
    case nativeExport
    case indentedJSON
    case lineTooLong(number: Int, limit: Int)
    /// An Influx point with a string field exceeds the size limit.
    ///
    /// The string may span several lines, so the reader cannot skip the point by going to the next line.
    case pointTooLong(line: Int, limit: Int)

    package var description: String {
        switch self {
        case .unreadable(let reason): "the file cannot be read: \(reason)"
        case .damaged(let reason, let offset):
            "the file is damaged before byte \(offset): \(reason)"
        case .empty: "the file is empty"
        case .utf16:
            "the file is UTF-16, as PowerShell's > writes it; save it as UTF-8, for example with curl -o"
        case .nativeExport:
            "the file is VictoriaMetrics' native export; export JSON lines from /api/v1/export, "
                + "without /native"
        case .indentedJSON: "the file's JSON must have one series in each line; jq -c writes it so"
        case .lineTooLong(let number, let limit):
            "line \(number) has more than \(limit) bytes; VictoriaMetrics' export has shorter ones "
                + "with max_rows_per_line=100000"
        case .pointTooLong(let line, let limit):
            "the point in line \(line) has more than \(limit) bytes, or its string lacks the closing quote"
        }
    }
}
