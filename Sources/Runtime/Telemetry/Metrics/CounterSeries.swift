import CoreMetrics
import Synchronization

/// A counter that keeps integer increments in an exact sum, and floating-point increments in a separate sum.
final class CounterSeries: MetricSeriesStorage, CounterHandler, FloatingPointCounterHandler {
    private let whole = Atomic<Int64>(0)
    /// The sum of the floating-point increments, stored as the bit pattern of a `Double`.
    private let fractional = Atomic<UInt64>(0)

    /// Adds an amount; a negative one is ignored, since a counter only grows.
    func increment(by amount: Int64) {
        guard amount > 0 else { return }
        whole.wrappingAdd(amount, ordering: .relaxed)
    }

    /// Adds an amount, unless it is negative, infinite or NaN.
    func increment(by amount: Double) {
        guard amount > 0, amount.isFinite else { return }
        fractional.add(amount)
    }

    /// Starts again at zero, as after a restart of the process.
    func reset() {
        whole.store(0, ordering: .relaxed)
        fractional.store(0, ordering: .relaxed)
    }

    var value: MetricFamily.Value {
        let count = whole.load(ordering: .relaxed)
        let fraction = Double(bitPattern: fractional.load(ordering: .relaxed))
        return fraction == 0 ? .integer(count) : .double(Double(count) + fraction)
    }

    func lines(labels: [MetricLabel]) -> [MetricFamily.Series] {
        [MetricFamily.Series(labels: labels, value: value)]
    }
}

extension Atomic where Value == UInt64 {
    /// Adds an amount to the `Double` whose bit pattern is stored in this atomic.
    borrowing func add(_ amount: Double) {
        var bits = load(ordering: .relaxed)
        while true {
            let sum = (Double(bitPattern: bits) + amount).bitPattern
            let (exchanged, original) = weakCompareExchange(
                expected: bits,
                desired: sum,
                ordering: .relaxed
            )
            if exchanged { return }
            bits = original
        }
    }
}
