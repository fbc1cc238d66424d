internal import MetricsModel
internal import RemoteWrite

/// The time range in which one sender has written to a series, as one distributor has seen it.
struct SenderSpan: Sendable {
    /// A hash of the series' labels.
    let series: UInt64
    /// A hash of the sender's resource attributes and start timestamp, which identifies the sender.
    let sender: UInt64
    /// The timestamps of the first and the last sample.
    var first: Int64
    let last: Int64
    /// A hash of each attribute.
    let attributes: [UInt64]

    init(_ sample: SenderSample, series: Fingerprint, _ seed: TenantSeed) {
        var hashes: [UInt64] = []
        sample.forEachAttribute(seed) { _, hash in hashes.append(hash) }
        (self.series, first, last, attributes) = (series.low, sample.time, sample.time, hashes)
        sender = hashes.reduce(UInt64(bitPattern: sample.start), &+)
    }

    init?(line: String) {
        let numbers = line.split(separator: " ").compactMap { UInt64($0, radix: 16) }
        guard numbers.count >= 4 else { return nil }
        (series, sender, attributes) = (numbers[0], numbers[1], Array(numbers[4...]))
        (first, last) = (Int64(bitPattern: numbers[2]), Int64(bitPattern: numbers[3]))
    }

    /// The span as a line of text, in the format that `IngesterClient.exchangeSenders(_:of:)` expects.
    var line: String {
        ([series, sender, UInt64(bitPattern: first), UInt64(bitPattern: last)] + attributes)
            .map { String($0, radix: 16) }.joined(separator: " ")
    }

    /// Whether `other` is from a different sender and overlaps this span in time.
    func overlaps(_ other: SenderSpan) -> Bool {
        sender != other.sender && max(first, other.first) <= min(last, other.last)
    }
}

extension SenderSample {
    /// The name of one of this sender's attributes that the sender of `other` lacks, or has with a different value.
    func attribute(notIn other: SenderSpan, _ seed: TenantSeed) -> String? {
        var names: [String] = []
        forEachAttribute(seed) { name, hash in
            if !other.attributes.contains(hash) {
                names.append(String(decoding: name, as: UTF8.self))
            }
        }
        return names.first { $0.hasSuffix(".name") } ?? names.first
    }

    fileprivate func forEachAttribute(
        _ seed: TenantSeed,
        _ body: (_ name: UnsafeBufferPointer<UInt8>, _ hash: UInt64) -> Void
    ) {
        attributes.withUnsafeBufferPointer { bytes in
            var (cursor, start) = (LabelCursor(bytes), 0)
            while let (name, _) = cursor.next() {
                let pair = UnsafeBufferPointer(rebasing: bytes[start..<cursor.position])
                body(name, Fingerprint(seed: seed, key: UnsafeRawBufferPointer(pair)).low)
                start = cursor.position
            }
        }
    }
}
