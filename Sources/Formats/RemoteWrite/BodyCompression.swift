/// How the body of a write request is compressed; the raw value is its `Content-Encoding`.
package enum BodyCompression: String, Sendable {
    /// One snappy block.
    case snappy

    /// The size of the message in bytes, found without allocating memory for it.
    func decompressedSize(
        of body: UnsafeRawBufferPointer,
        limit: Int
    ) throws(WriteRequestError) -> Int {
        let size: Int
        do throws(SnappyError) {
            size = try SnappyBlock.declaredSize(of: body)
        } catch {
            throw .malformed(error.description)
        }
        guard size <= limit else {
            throw .tooLarge(SnappyError.tooLarge(declared: size, limit: limit).description)
        }
        return size
    }

    func decompress(
        _ body: UnsafeRawBufferPointer,
        limit: Int,
        into message: inout ReusableBuffer
    ) throws(WriteRequestError) {
        do throws(SnappyError) {
            try SnappyBlock.decompress(body, limit: limit, into: &message)
        } catch {
            throw .malformed(error.description)
        }
    }
}
