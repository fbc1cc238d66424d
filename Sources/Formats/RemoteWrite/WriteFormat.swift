/// The decoder of one write format, which reads a message after ``BodyReader`` has decompressed it.
package protocol WriteFormat: Sendable {
    /// Decodes a message into `series`, which must be empty.
    ///
    /// - Parameter message: Untrusted input, which is not needed after the call.
    /// - Throws: ``WriteRequestError`` if the whole message must be refused. If only a single item cannot be read, the
    ///   implementation calls ``DecodedSeries/refuse(samples:because:)`` instead and continues.
    func read(
        _ message: UnsafeRawBufferPointer,
        limits: WriteRequestLimits,
        into series: inout DecodedSeries
    ) throws(WriteRequestError)
}

extension WriteVersion: WriteFormat {
    package func read(
        _ message: UnsafeRawBufferPointer,
        limits: WriteRequestLimits,
        into series: inout DecodedSeries
    ) throws(WriteRequestError) {
        try series.decode(message, as: self, limits)
    }
}
