import MetricsModel
import Testing

@Suite struct VarintTests {
    private func bytes(of value: UInt64) -> [UInt8] {
        var bytes: [UInt8] = []
        Varint.write(value) { bytes.append($0) }
        return bytes
    }

    @Test func `the lowest seven bits come first`() {
        #expect([0, 127, 128, 300].map(bytes(of:)) == [[0], [0x7f], [0x80, 1], [0xac, 2]])
    }

    @Test func `numbers of every length are read as they were written`() {
        for value in (0..<UInt64(64)).flatMap({ [UInt64(1) << $0, UInt64.max >> $0] }) {
            var (checked, unchecked) = (bytes(of: value), bytes(of: value))
            #expect(checked.count == Varint.size(of: value))
            let first = Varint.read { checked.removeFirst() }
            let second = Varint.readUnchecked { unchecked.removeFirst() }
            #expect(first == value && second == value && checked.isEmpty && unchecked.isEmpty)
        }
    }

    @Test(arguments: [2, 0x7f, 0x80, 0xff] as [UInt8])
    func `more than 64 bits are refused at the tenth byte`(last: UInt8) {
        var rest = [UInt8](repeating: 0xff, count: 9) + [last, 0]
        let value = Varint.read { rest.removeFirst() }
        #expect(value == nil && rest == [0])
    }
}
