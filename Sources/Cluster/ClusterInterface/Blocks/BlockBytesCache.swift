/// A cache of block bytes in front of the store.
///
/// Blocks never change, so nothing in it is ever out of date. It may forget anything at any time, returns only complete
/// ranges, and reports no errors.
public protocol BlockBytesCache: Sendable {
    /// The bytes of each range of each block; an entry is nil if its range is not cached.
    func find(_ wanted: [BlockRead]) async -> [[[UInt8]?]]

    /// Adds byte ranges of blocks to the cache, without waiting for them to be stored.
    ///
    /// - Parameters:
    ///   - read: The blocks and their ranges.
    ///   - bytes: The bytes of each range of each block, in the order of `read`.
    func keep(_ read: [BlockRead], _ bytes: [[[UInt8]]])
}
