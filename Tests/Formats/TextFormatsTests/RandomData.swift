import MetricsModel
import TestSupport

extension String {
    /// One to eight of the parts.
    static func random(of parts: [String], using random: inout SeededGenerator) -> String {
        (0...random.next() % 8).map { _ in parts[Int(random.next() % UInt64(parts.count))] }
            .joined()
    }

    /// Text that needs all kinds of escapes.
    static func random(using random: inout SeededGenerator) -> String {
        .random(
            of: [
                "a", "n", "_", "1", " ", "\"", "\\", "\n", "\r", "\u{1}", "{", "}", "#", ",", "é",
                "e\u{301}", "😀",
            ],
            using: &random
        )
    }
}

extension Double {
    /// A whole number, a short decimal, a long one, or any bits but those of a NaN.
    static func random(using random: inout SeededGenerator) -> Double {
        let whole = Double(Int64(bitPattern: random.next()) >> (random.next() % 64))
        switch random.next() % 6 {
        case 0: return whole
        case 1: return whole / 1000
        case 2: return whole / 7
        case 3:
            return [-0.0, .infinity, -.infinity, .leastNonzeroMagnitude, 0x1p53, 1e21][
                Int(random.next() % 6)
            ]
        default:
            let value = Double(bitPattern: random.next())
            return value.isNaN ? 0 : value
        }
    }
}

extension Labels {
    static func random(named name: String, using random: inout SeededGenerator) -> Labels {
        let pairs = (0...random.next() % 3).map { _ in
            (String.random(using: &random), String.random(using: &random))
        }
        return Labels(pairs + [(Labels.metricName, name)])
    }
}
