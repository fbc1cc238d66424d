internal import MetricsModel

/// Where and why bytes of Prometheus cannot be read.
package struct PrometheusFormatError: Error, Equatable, CustomStringConvertible {
    /// The name of the file; empty if the bytes are not from a file.
    package var file: String
    /// Counts from the beginning of the file or, without one, of the bytes.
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

    /// Converts an error in a part to an error in the file in which that part begins at `start`.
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
