import MetricsModel
import Testing

@testable import Scheduling

@Suite struct MemoryShareTests {
    private func holder(
        _ id: Int,
        _ tenant: String,
        _ bytes: Int,
        weight: Int = 1,
        isEnding: Bool = false
    ) -> MemoryShare.Holder {
        MemoryShare.Holder(
            id: id,
            tenant: .known(tenant),
            weight: weight,
            bytes: bytes,
            isEnding: isEnding
        )
    }

    /// The decision for query 1, with a limit of 100 bytes.
    private func decide(_ holders: MemoryShare.Holder...) -> MemoryShare.Decision {
        MemoryShare.decide(for: 1, among: holders, limit: 100)
    }

    @Test func `a tenant alone has all memory, and no more`() {
        #expect(decide(holder(1, "a", 60), holder(2, "a", 50)) == .refuse)
        #expect(decide(holder(1, "a", 101), holder(2, "b", 0)) == .refuse)
        #expect(decide() == .refuse)
    }

    @Test func `a tenant with more than its share is refused`() {
        #expect(decide(holder(1, "a", 60), holder(2, "b", 50)) == .refuseMore(than: 50))
        #expect(
            decide(holder(1, "a", 60), holder(2, "b", 30), holder(3, "c", 20))
                == .refuseMore(than: 33)
        )
    }

    @Test func `for a tenant below its share, the largest query of the greediest one ends`() {
        #expect(
            decide(
                holder(1, "a", 10),
                holder(2, "b", 40),
                holder(3, "b", 41),
                holder(4, "c", 15)
            ) == .end(3, share: 33)
        )
        #expect(decide(holder(1, "a", 20), holder(2, "b", 85)) == .end(2, share: 50))
    }

    @Test func `shares follow the weights`() {
        #expect(decide(holder(1, "a", 70, weight: 3), holder(2, "b", 35)) == .end(2, share: 25))
        #expect(decide(holder(1, "a", 35), holder(2, "b", 70, weight: 3)) == .refuseMore(than: 25))
    }

    @Test func `nobody else ends while enough memory is about to become free`() {
        #expect(decide(holder(1, "a", 20), holder(2, "b", 85, isEnding: true)) == .allow)
        #expect(
            decide(holder(1, "a", 20), holder(2, "b", 83), holder(3, "b", 2, isEnding: true))
                == .end(2, share: 50)
        )
        // More than an eighth above the limit is too much, even for a moment.
        #expect(decide(holder(1, "a", 20), holder(2, "b", 93, isEnding: true)) == .refuse)
    }
}
