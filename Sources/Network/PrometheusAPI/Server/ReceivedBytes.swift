internal import ClusterInterface
internal import MetricsModel
internal import Scheduling

/// The bytes of a request that is being received, as a part of a limit for all connections.
///
/// However many clients stop in the middle of a body, they take no more memory than the limit.
final class ReceivedBytes {
    private let owner: SharedAmount
    private let tenant: TenantID
    private let weight: Int
    private var size = 0

    init(_ owner: SharedAmount, of tenant: TenantID, weight: Int) {
        self.owner = owner
        self.tenant = tenant
        self.weight = weight
    }

    /// Takes more bytes, if the tenant may have them.
    func grow(by count: Int) -> TenantShares.Refusal? {
        if let refusal = owner.take(count, of: tenant, weight: weight) { return refusal }
        size += count
        return nil
    }

    func giveBack() {
        owner.give(back: size, of: tenant)
        size = 0
    }
}
