internal import MetricsModel
internal import RemoteWrite

/// Chooses a few of the first points of a resource by their hashes, so that senders of the same series choose the same.
struct SampleChoice {
    /// No points of further resources are chosen once a request has so many.
    static let maximumSamples = 128
    private static let count = 4

    /// The points with the lowest hashes, in ascending order.
    private(set) var chosen: [(hash: UInt64, sample: SenderSample)] = []
    private var remaining = 256

    @inline(__always)
    mutating func offer(_ key: Bytes, time: Int64, start: Int64) {
        guard remaining > 0 else { return }
        remaining -= 1
        let hash = key.fingerprint(seed: 0).low
        let place = chosen.firstIndex { $0.hash >= hash } ?? chosen.count
        guard place < Self.count, place == chosen.count || chosen[place].hash != hash,
            key.count <= 4096
        else { return }
        if chosen.count == Self.count { chosen.removeLast() }
        chosen.insert(
            (hash, SenderSample(labels: Labels(unchecked: Array(key)), time: time, start: start)),
            at: place
        )
    }
}
