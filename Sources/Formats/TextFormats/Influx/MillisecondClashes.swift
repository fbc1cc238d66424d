internal import MetricsModel

/// Finds lines of one series whose timestamps differ, but become equal when truncated to milliseconds.
///
/// If the values of such lines are equal too, ingesters would treat them as duplicates of one sample.
struct MillisecondClashes {
    /// The number of digits of a present-day timestamp in milliseconds.
    private static let storedDigits = 13

    private let seed = TenantSeed(.anonymous)
    /// The hash of the timestamp as it was sent, keyed by the hash of the series and the millisecond.
    private var times: [UInt64: UInt64] = [:]

    /// Records the line that the parser has just read, and returns whether it clashes with an earlier line.
    mutating func note(_ parser: borrowing InfluxLineParser) -> Bool {
        guard let time = parser.timestamp, parser.timestampText.count > Self.storedDigits,
            parser.fields.contains(where: { $0.value != nil })
        else { return false }
        var key = hash(parser.key) ^ UInt64(bitPattern: time)
        for field in parser.fields where field.value != nil { key &+= hash(field.name) }
        let written = hash(parser.timestampText)
        if let known = times[key] { return known != written }
        times[key] = written
        return false
    }

    private func hash(_ text: TextBytes) -> UInt64 {
        Fingerprint(seed: seed, key: UnsafeRawBufferPointer(text)).low
    }
}
