internal import TestSupport

/// The random numbers of a simulation.
struct Chance {
    private var generator: SeededGenerator

    init(seed: UInt64) { generator = SeededGenerator(seed: seed) }

    /// Returns true with a probability of `perMille` thousandths.
    mutating func happens(_ perMille: Int) -> Bool {
        perMille > 0 && Int.random(in: 0..<1000, using: &generator) < perMille
    }

    mutating func number(in range: ClosedRange<Int64>) -> Int64 {
        Int64.random(in: range, using: &generator)
    }

    mutating func fraction(in range: ClosedRange<Double>) -> Double {
        Double.random(in: range, using: &generator)
    }

    mutating func seed() -> UInt64 { generator.next() }

    mutating func index(below count: Int) -> Int {
        count == 1 ? 0 : Int.random(in: 0..<count, using: &generator)
    }

    mutating func pick<Element>(_ elements: [Element]) -> Element? {
        elements.isEmpty ? nil : elements[index(below: elements.count)]
    }

    /// A random duration, with bounds in milliseconds.
    mutating func milliseconds(_ range: ClosedRange<Int64>) -> Duration {
        .milliseconds(number(in: range))
    }

    /// A random duration, with bounds in seconds.
    mutating func seconds(_ range: ClosedRange<Int64>) -> Duration {
        .milliseconds(number(in: range.lowerBound * 1000...range.upperBound * 1000))
    }
}
