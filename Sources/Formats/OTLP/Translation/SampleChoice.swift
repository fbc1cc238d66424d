internal import MetricsModel
internal import RemoteWrite

/// Chooses one of the first points of a resource by its hash, so that senders of the same series choose the same one.
struct SampleChoice {
    /// The most resources of a request for which a point is chosen.
    static let maximumResources = 64

    private(set) var chosen: SenderSample?
    private var lowestHash = UInt64.max
    private var remaining = 64

    @inline(__always)
    mutating func offer(_ key: Bytes, time: Int64, start: Int64) {
        guard remaining > 0 else { return }
        remaining -= 1
        let hash = key.fingerprint(seed: 0).low
        guard hash < lowestHash, key.count <= 4096 else { return }
        lowestHash = hash
        chosen = SenderSample(labels: Labels(unchecked: Array(key)), time: time, start: start)
    }
}
