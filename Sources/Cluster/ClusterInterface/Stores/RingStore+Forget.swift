public import HashRing

extension RingStore {
    /// Removes a dead ingester from the ring.
    ///
    /// - Parameters:
    ///   - heartbeatTimeout: The milliseconds without a heartbeat after which an ingester counts as dead.
    ///   - force: Whether to remove the ingester even if samples will then be missing until it comes back.
    /// - Returns: The reason why samples may be missing after a forced removal; nil if other ingesters or the store
    ///   have all of the ingester's samples.
    /// - Throws: ``ForgetRefusal`` and ``StoreError``.
    public func forget(
        _ instance: String,
        heartbeatTimeout: Int64,
        replicationFactor: Int,
        force: Bool
    ) async throws -> String? {
        try await forget(
            instance,
            heartbeatTimeout: heartbeatTimeout,
            replicationFactor: replicationFactor,
            force: force
        ) { _ in }
    }

    /// Removes a dead ingester from the ring.
    ///
    /// If the removal may lose every copy of some acknowledged samples, `onLoss` is called before the removal, with the
    /// period in which these samples arrived.
    public func forget(
        _ instance: String,
        heartbeatTimeout: Int64,
        replicationFactor: Int,
        force: Bool,
        onLoss: (LogGap) async throws -> Void
    ) async throws -> String? {
        let members = try await members()
        guard let member = members.first(where: { $0.instance == instance }) else {
            throw ForgetRefusal.unknown(instance)
        }
        let dead = DeadMembers(
            heartbeatTimeout: heartbeatTimeout,
            quorum: Quorum(
                replicationFactor: SharedSettings.replicationFactor(of: members)
                    ?? replicationFactor
            )
        )
        let reason = dead.reasonToKeep(member, among: members, deadFor: member.heartbeatAge)
        if let reason, !force || member.heartbeatAge <= heartbeatTimeout {
            throw ForgetRefusal.kept(instance, reason: reason)
        }
        if reason != nil, let lost = dead.loss(byRemoving: member, among: members) {
            try await onLoss(lost)
        }
        try await unregister(member)
        return reason
    }
}

/// An ingester was not removed from the ring.
public enum ForgetRefusal: Error, Equatable, CustomStringConvertible {
    case unknown(String)
    case kept(String, reason: String)

    public var description: String {
        switch self {
        case .unknown(let instance): "no ingester \"\(instance)\" is on the ring"
        case .kept(let instance, let reason): "\(instance) stays on the ring: \(reason)"
        }
    }
}
