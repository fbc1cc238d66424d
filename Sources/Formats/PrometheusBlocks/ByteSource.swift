/// A file, or another source of bytes that supports random access.
package protocol ByteSource {
    /// The name of the source in error messages.
    var name: String { get }
    var size: Int { get }

    /// Reads exactly `memory.count` bytes, starting at `offset`.
    ///
    /// - Precondition: The bytes lie within ``size``.
    func read(
        at offset: Int,
        into memory: UnsafeMutableRawBufferPointer
    ) throws(PrometheusFormatError)
}

extension ByteSource {
    /// Reads all bytes; throws if there are more than `limit`.
    func contents(limit: Int) throws(PrometheusFormatError) -> [UInt8] {
        guard size <= limit else {
            throw failure("the file has \(size) bytes, the limit is \(limit)", at: 0)
        }
        let window = SourceWindow(self)
        defer { withExtendedLifetime(window) {} }
        return Array(try window.bytes(at: 0, count: size))
    }

    func failure(_ reason: String, at offset: Int) -> PrometheusFormatError {
        PrometheusFormatError(reason, file: name, offset: offset)
    }
}
