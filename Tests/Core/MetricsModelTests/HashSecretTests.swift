import MetricsModel
import TestSupport
import Testing

@Suite struct HashSecretTests {
    /// The keys share 11 bits, so a table that used those bits unmixed would put all keys into one slot.
    @Test(arguments: [0, 32] as [UInt64])
    func `keys that were chosen for one slot are spread over the table`(shift: UInt64) {
        var random = SeededGenerator(seed: 1)
        let secret = HashSecret()
        let slots = (0..<2048).map { _ in secret.mixed(random.next() & ~(0x7ff << shift)) & 0x7ff }
        #expect(Set(slots).count > 1000)
    }
}
