internal import ClusterInterface
internal import ClusterMembership
internal import HashRing

extension ObservedRing {
    /// Removes dead members without waiting for other replicas to flush; see ``PlantedBug/forgottenTooEarly``.
    func forgetSilent(_ settings: MembershipSettings, in store: any RingStore) async {
        for member in members where .milliseconds(member.heartbeatAge) > settings.heartbeatTimeout {
            try? await store.unregister(member)
        }
    }
}
