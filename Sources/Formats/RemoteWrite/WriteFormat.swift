/// The decoder of one write format, which reads a message after ``BodyReader`` has decompressed it.
package protocol WriteFormat: Sendable {
    /// Adds what a message contains to `series`, which is empty.
    ///
    /// - Parameter message: Not trusted, and not needed afterwards.
    /// - Throws: ``WriteRequestError`` if nothing of the message may be stored. For a single item that cannot be
    ///   read, call ``DecodedSeries/refuse(samples:because:)`` and continue.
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
