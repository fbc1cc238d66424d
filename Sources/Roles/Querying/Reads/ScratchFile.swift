/// A temporary file that keeps parts of a large response out of memory until they are read again.
package protocol ScratchFile: Sendable {
    /// Appends bytes; several threads may do so at the same time.
    ///
    /// - Returns: The position of the bytes.
    func append(_ bytes: [UInt8]) throws -> Range<Int>

    func read(_ range: Range<Int>) throws -> [UInt8]
}
