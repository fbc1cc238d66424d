/// Limits on the error messages for one file or request body.
///
/// The limits are needed because YAML aliases multiply errors, and a name in a message can be as long as the file.
package enum MessageLimits {
    /// The maximum number of mistakes that are listed; further ones are only counted.
    package static let maximumCount = 100
    /// The maximum size in bytes of a name or a value that an error message quotes.
    package static let maximumExcerptSize = 200
    /// The maximum size in bytes of the reason in a message.
    package static let maximumReasonSize = 1000

    /// Returns the text, shortened and ending in "…" if it has more than `maximumSize` bytes.
    package static func excerpt(_ text: String, maximumSize: Int = maximumExcerptSize) -> String {
        let bytes = text.utf8
        guard bytes.count > maximumSize else { return text }
        var end = bytes.index(bytes.startIndex, offsetBy: maximumSize)
        while UTF8.isContinuation(bytes[end]) { end = bytes.index(before: end) }
        return String(decoding: bytes[..<end], as: UTF8.self) + "…"
    }
}
