internal import ClusterInterface
internal import Distribution
internal import HashRing
internal import Ingestion
internal import Querying

/// The ring of a single-process server, in which the local ingester holds all series.
struct LocalIngester: RingView, IngesterDirectory {
    private let ingester: Ingester
    /// The only member of the ring.
    let member: RingMember
    private let targets: WriteTargets

    init(_ ingester: Ingester, instance: String) {
        self.ingester = ingester
        let member = RingMember(
            instance: instance,
            address: "",
            state: .active,
            tokens: [UInt32.max]
        )
        self.member = member
        targets = WriteTargets(ring: HashRing(members: [member]) { _ in true }) { _ in ingester }
    }

    /// Always returns the same targets, even while the ingester starts, because the ingester then refuses writes
    /// itself.
    func current() -> WriteTargets { targets }

    func readers() -> ReadSet {
        ReadSet(only: member.instance, client: ingester)
    }
}
