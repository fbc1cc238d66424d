internal import Glibc

/// How much traffic there is over time: a daily rhythm with a little noise, 1 on average.
///
/// It is a sum of waves, so its integral is known for any time without adding up the time before.
struct DemoVolume {
    /// Gives each flow a noise of its own.
    let seed: Int

    /// Seconds and heights of the waves of noise; no period divides a day or a week.
    private static let noise: [(period: Double, height: Double)] = [
        (397, 0.025), (1123, 0.02), (5431, 0.03), (19_913, 0.03), (250_007, 0.05),
    ]

    /// The integral up to a time, in seconds; only differences have a meaning.
    ///
    /// - Parameter time: Milliseconds since the Unix epoch.
    func total(at time: Int64) -> Double {
        let seconds = Double(time) / 1000
        // The peak is at 15:00 UTC.
        var total = seconds + 0.4 * Self.wave(seconds - 15 * 3600, period: 86_400)
        for (period, height) in Self.noise {
            // Slow waves are the same everywhere, as callers and callees are busy together.
            let shift = period < 3600 ? Double(seed) * 97 : 0
            total += height * Self.wave(seconds + shift, period: period)
        }
        return total
    }

    /// The part of ``total(at:)`` that is slower than usual; it swings, and is always less than the whole.
    func busy(at time: Int64) -> Double {
        let seconds = Double(time) / 1000 + Double(seed) * 211
        return 0.12 * seconds + 0.05 * Self.wave(seconds, period: 743)
            + 0.06 * Self.wave(seconds, period: 9173)
    }

    /// The integral of a cosine.
    private static func wave(_ seconds: Double, period: Double) -> Double {
        sin(2 * .pi * seconds / period) * period / (2 * .pi)
    }
}
