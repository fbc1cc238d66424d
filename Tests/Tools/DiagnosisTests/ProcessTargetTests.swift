import HashRing
import StorageSchema
import Testing

@testable import Diagnosis

@Suite struct ProcessTargetTests {
    private func locations(
        _ addresses: [String],
        scheme: String?,
        ingester host: String = "10.0.0.1"
    ) -> [ProcessTarget.Location] {
        let member = RingMember(
            instance: "i",
            address: "\(host):9021",
            httpAddress: "https://0.0.0.0:9020",
            state: .active,
            tokens: []
        )
        let queriers = addresses.map { KnownProcess(.querier, address: $0, scheme: scheme) }
        return ProcessTarget.all(queriers, beside: [member]).map(\.location)
    }

    @Test func `a process and its successor at one address count once`() {
        #expect(
            locations(["q:1", "q:1", "r:1"], scheme: "http") == [
                .url("http://q:1"), .url("http://r:1"),
            ]
        )
    }

    @Test func `processes of an earlier version are counted, and examined if they can be found`() {
        let unknown = ProcessTarget.Location.unknown(
            reason: "its version does not say on which machine it runs"
        )
        #expect(
            locations(["0.0.0.0:1", "0.0.0.0:1", "q:1"], scheme: nil) == [
                unknown, unknown, .url("https://q:1"),
            ]
        )
    }

    @Test func `a loopback address is asked only if the whole cluster is on one machine`() {
        #expect(
            locations(["127.0.0.1:1"], scheme: "http") == [
                .unknown(reason: "it serves HTTP only on its own machine")
            ]
        )
        #expect(
            locations(["0.0.0.0:1", "127.0.0.1:2"], scheme: "http", ingester: "127.0.0.1") == [
                .url("http://127.0.0.1:1"), .url("http://127.0.0.1:2"),
            ]
        )
    }
}
