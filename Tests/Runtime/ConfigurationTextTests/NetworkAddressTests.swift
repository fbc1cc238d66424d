import Machine
import Testing

@testable import ConfigurationText

@Suite struct NetworkAddressTests {
    @Test(arguments: [
        ("0.0.0.0:9030", "10.0.0.7", "10.0.0.7:9030"), ("[::]:9030", nil, "pod:9030"),
        ("127.0.0.1:9030", "10.0.0.7", "127.0.0.1:9030"),
    ])
    func `leases name the machine instead of every interface`(
        listen: String,
        address: String?,
        holder: String
    ) {
        let host = HostFacts(name: "pod", address: address)
        #expect(NetworkAddress(listen)?.reachable(on: host).description == holder)
    }
}
