internal import MetricsModel

/// An error in data in one of Prometheus' storage formats, with its location.
package struct PrometheusFormatError: Error, Equatable, CustomStringConvertible {
    /// The name of the file; empty if the bytes are not from a file.
    package var file: String
    /// The byte offset in the file, or in the decoded buffer if there is no file.
    package var offset: Int
    package var reason: String

    package init(_ reason: String, file: String = "", offset: Int) {
        self.file = file
        self.offset = offset
        self.reason = reason
    }

    package var description: String {
        (file.isEmpty ? "" : "\(file), ") + "byte \(offset): \(reason)"
    }

    /// Returns the error with a file name, and with its offset shifted by `start`, the buffer's offset in the file.
    func placed(in file: String, at start: Int) -> Self {
        Self(reason, file: file, offset: start + offset)
    }
}

extension PrometheusFormatError: ByteReadingError {
    package static func truncated(offset: Int, needed: Int, available: Int) -> Self {
        Self("\(needed) bytes are needed, but only \(available) are left", offset: offset)
    }

    package static func varintTooLong(offset: Int) -> Self {
        Self("a number has more than 64 bits", offset: offset)
    }
}
