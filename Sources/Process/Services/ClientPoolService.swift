internal import Assembly
internal import ClusterInterface
internal import ClusterMembership
internal import ClusterTransport
internal import HashRing
internal import ServiceLifecycle

/// Runs the connections to the ingesters until the process stops.
struct ClientPoolService: Service, IngesterTransport {
    let pool: IngesterClientPool
    /// Called with the members after each read of the ring.
    let onMembers: @Sendable ([RingMember]) -> Void

    func client(of member: RingMember) -> any IngesterClient {
        do {
            return try pool.client(for: IngesterClientPool.Target(member))
        } catch {
            return UnreachableIngester(reason: "\(error)")
        }
    }

    func retain(only members: [RingMember]) {
        pool.retain(only: Set(members.map(IngesterClientPool.Target.init)))
        onMembers(members)
    }

    func run() async throws {
        await withGracefulShutdownHandler {
            await pool.run()
        } onGracefulShutdown: {
            pool.shutdown()
        }
    }
}

extension IngesterClientPool.Target {
    fileprivate init(_ member: RingMember) {
        self.init(member.address, identity: IngesterIdentity(member))
    }
}
