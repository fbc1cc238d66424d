import TestSupport
import Testing

@testable import TextFormats

@Suite struct NumberReadingTests {
    private func float(_ text: String) -> UInt64? {
        var text = text
        return text.withUTF8 {
            var cursor = TextCursor($0)
            return cursor.takeFloat().flatMap { cursor.isAtEnd ? $0.bitPattern : nil }
        }
    }

    @Test func `decimals are rounded as the standard library rounds them`() {
        var random = SeededGenerator(seed: 1)
        for _ in 0..<20_000 {
            let digits = String(random.next() >> (random.next() % 64))
            let point = Int(random.next() % UInt64(digits.count + 1))
            let text =
                "\(digits.prefix(point)).\(digits.dropFirst(point))e\(Int(random.next() % 70) - 35)"
            #expect(float(text) == Double(text)?.bitPattern, "\(text)")
        }
    }

    @Test(arguments: [
        "9007199254740993", "9007199254740992.5", "4503599627370496.5", "4503599627370497.5",
        "4503599627370496.501", "900719925474099.3e1", "18014398509481986e1", "1e23", "-0", "0.000",
        "0.00000000000000000000001234567890123456789", "0e99999", "1e-99999", "5e-324",
        "1.7976931348623157e308", "+1E+2", "00000000000000000000001",
    ])
    func `halves and extremes are rounded rightly`(text: String) {
        #expect(float(text) != nil && float(text) == Double(text)?.bitPattern)
    }

    @Test(arguments: [
        "", "-", ".", "e1", "1e", "+-1", "1_0", "1e309", "1e9223372036854775807", "in", "nan(1)",
    ])
    func `other text is no number`(text: String) { #expect(float(text) == nil) }

    @Test func `NaN has the bits that Prometheus gives it`() {
        #expect(float("NaN") == 0x7ff8_0000_0000_0001)
    }
}
