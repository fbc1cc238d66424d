internal import MetricsModel
internal import RemoteWrite

/// Picks a few data points of a resource by hash, so that all senders of the same series pick the same points.
///
/// The points are used to detect series that have several senders. Half of the chosen series are always the same, so
/// that even senders that write rarely are detected. The other half changes every few minutes, so that each series is
/// chosen sooner or later. That half changes according to the points' timestamps, not the local clock.
struct SampleChoice {
    /// The points with the lowest ranks so far, in ascending order; a rank is derived from the hash of the series.
    private struct Ranking {
        var entries: [(rank: UInt64, sample: SenderSample)] = []

        @inline(__always)
        mutating func offer(rank: UInt64, _ sample: @autoclosure () -> SenderSample) {
            guard entries.count < count || rank < entries[count - 1].rank else { return }
            let place = entries.firstIndex { $0.rank >= rank } ?? entries.count
            guard place == entries.count || entries[place].rank != rank else { return }
            if entries.count == count { entries.removeLast() }
            entries.insert((rank, sample()), at: place)
        }
    }

    /// The limit on chosen points per request; once it is reached, no points are chosen from further resources.
    static let maximumSamples = 256
    private static let count = 4
    /// The period in milliseconds after which `changing` picks other series; it spans several typical exports.
    private static let periodLength: Int64 = 240_000

    private var fixed = Ranking()
    private var changing = Ranking()

    var chosen: [SenderSample] {
        let samples = fixed.entries.map(\.sample)
        return samples
            + changing.entries.map(\.sample).filter { new in
                !samples.contains { $0.labels == new.labels }
            }
    }

    @inline(__always)
    mutating func offer(_ key: Bytes, time: Int64, start: Int64) {
        guard key.count <= 4096 else { return }
        let (hash, period) = (key.fingerprint(seed: 0), time / Self.periodLength)
        func sample(in period: Int64?) -> SenderSample {
            var sample = SenderSample(
                labels: Labels(unchecked: Array(key)),
                time: time,
                start: start
            )
            sample.period = period
            return sample
        }
        fixed.offer(rank: hash.low, sample(in: nil))
        // Shift all ranks by a multiple of the golden ratio that changes with each period, so that over time every hash
        // is equally likely to get the lowest rank.
        let shift = UInt64(bitPattern: period) &* 0x9E37_79B9_7F4A_7C15
        changing.offer(rank: hash.high &+ shift, sample(in: period))
    }
}
