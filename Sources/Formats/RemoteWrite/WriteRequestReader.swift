/// Decodes the write requests of one protocol.
public protocol WriteRequestReader: Sendable {
    /// Returns the size in bytes that the body has after decompression.
    ///
    /// The caller reserves this much memory before it decodes the body. The size may be an estimate. If the estimate is
    /// too low, the additional memory is accounted for after decoding.
    func decompressedSize(
        of body: UnsafeRawBufferPointer,
        limits: WriteRequestLimits
    ) throws(WriteRequestError) -> Int

    /// Decodes a request and replaces the content of `series`.
    ///
    /// - Parameter body: Not trusted, and not needed afterwards.
    /// - Throws: ``WriteRequestError``; the series are then invalid.
    func read(
        _ body: UnsafeRawBufferPointer,
        limits: WriteRequestLimits,
        into series: inout DecodedSeries
    ) throws(WriteRequestError)
}

/// Why a request cannot be decoded; trying again does not help.
public enum WriteRequestError: Error, Equatable {
    /// The request does not follow its protocol.
    case malformed(String)
    /// The request exceeds the maximum size.
    case tooLarge(String)
}
