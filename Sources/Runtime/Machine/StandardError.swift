internal import Glibc

/// The process's standard error.
package enum StandardError {
    /// Writes a text with one `write(2)`, or several if the system takes only a part.
    ///
    /// Errors are ignored: there is no place to report them.
    @Sendable
    package static func write(_ text: String) { write(text, to: STDERR_FILENO) }

    /// Writes text to any open file.
    package static func write(_ text: String, to descriptor: Int32) {
        var text = text
        text.withUTF8 { bytes in
            var rest = UnsafeRawBufferPointer(bytes)
            while !rest.isEmpty, let base = rest.baseAddress {
                let count = Glibc.write(descriptor, base, rest.count)
                if count < 0, errno == EINTR { continue }
                guard count > 0 else { return }
                rest = UnsafeRawBufferPointer(rebasing: rest[count...])
            }
        }
    }
}
