/// Decodes the write requests of one protocol.
public protocol WriteRequestReader: Sendable {
    /// Returns the size of the decompressed body in bytes; it is called before memory is allocated for the body.
    ///
    /// If the size is an estimate that is too low, the additional memory is accounted for after decoding.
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
