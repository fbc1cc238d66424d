import Testing

@testable import Assembly

@Suite struct WarningTests {
    @Test func `a slow answer of the store does not look like a wrong clock`() {
        #expect(StoreWatch.offset(of: 100...9000, from: 5000) == 0)
        #expect(StoreWatch.offset(of: 7000...7010, from: 1000) == 6000)
        #expect(StoreWatch.offset(of: 1000...1010, from: 7010) == -6000)
    }
}
