import Testing

@testable import Machine

@Suite struct HostFactsTests {
    @Test func `an address that is valid only on one link is never chosen`() {
        #expect(
            HostFacts.address(among: ["169.254.172.2", "fe80::1", "2001:db8::1"]) == "2001:db8::1"
        )
        #expect(HostFacts.address(among: ["2001:db8::1", "192.0.2.1"]) == "192.0.2.1")
        #expect(HostFacts.address(among: ["169.254.172.2"]) == nil)
    }
}
