internal import MetricsModel

/// Finds samples of one series whose timestamps differ, but become equal when truncated to milliseconds.
///
/// Ingesters cannot detect every such clash: if the values are equal too, the samples look like duplicates of one
/// sample.
struct MillisecondClashes {
    /// The number of digits of a present-day timestamp in milliseconds.
    private static let storedDigits = 13

    private let seed = TenantSeed(.anonymous)
    /// The timestamps seen so far, each stored as a hash of its text as it was sent.
    ///
    /// The key combines the hash of the series with the timestamp in milliseconds.
    private var times: [UInt64: UInt64] = [:]

    /// Records a sample, and returns whether it clashes with an earlier sample.
    ///
    /// - Parameters:
    ///   - key: The key of the sample's series.
    ///   - time: The timestamp in milliseconds since the Unix epoch.
    ///   - timestampText: The timestamp as it was sent; empty if the line has none.
    mutating func note(key: TextBytes, time: Int64, timestampText: TextBytes) -> Bool {
        guard timestampText.count > Self.storedDigits else { return false }
        let (sample, written) = (hash(key) ^ UInt64(bitPattern: time), hash(timestampText))
        if let known = times[sample] { return known != written }
        times[sample] = written
        return false
    }

    private func hash(_ text: TextBytes) -> UInt64 {
        Fingerprint(seed: seed, key: UnsafeRawBufferPointer(text)).low
    }
}
