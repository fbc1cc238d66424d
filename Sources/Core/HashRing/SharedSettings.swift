/// The settings of an ingester on which other processes depend, as stored in its row.
///
/// If the ring is empty, a process may use any settings, even a different replication factor. This is safe because the
/// old factor matters only for unflushed samples, and an ingester keeps its row as long as it may have any.
package struct SharedSettings: Sendable, Equatable, Codable {
    /// The error for a setting of this process that conflicts with the settings of the ring's members.
    package struct Conflict: Error, Equatable, CustomStringConvertible {
        fileprivate let cause: String

        package var description: String {
            cause + "; see docs/operation/operations.md#settings-that-must-agree"
        }
    }

    package let replicationFactor: Int
    /// The poll interval, in milliseconds like all times in this type.
    package let pollInterval: Int64
    package let heartbeatInterval: Int64

    package init(replicationFactor: Int, pollInterval: Int64, heartbeatInterval: Int64) {
        self.replicationFactor = replicationFactor
        self.pollInterval = pollInterval
        self.heartbeatInterval = heartbeatInterval
    }

    /// The replication factor of a ring; nil if no member reports one.
    ///
    /// Members that joined an empty ring at the same moment may report different factors. Then the most common factor
    /// wins, or in a tie the larger one.
    package static func replicationFactor(of members: [RingMember]) -> Int? {
        var counts: [Int: Int] = [:]
        for case let other? in members.lazy.map(\.settings) {
            counts[other.replicationFactor, default: 0] += 1
        }
        return counts.max { ($0.value, $0.key) < ($1.value, $1.key) }?.key
    }

    /// Throws if the ring's replication factor differs from the one in these settings.
    package func checkFactor(against members: [RingMember]) throws(Conflict) {
        guard let factor = Self.replicationFactor(of: members), factor != replicationFactor else {
            return
        }
        throw Conflict(
            cause:
                "ring.replicationFactor is \(replicationFactor) in this process, but \(factor) on the ring"
        )
    }

    /// Throws if this process's timing settings do not suit a live ingester on the ring.
    ///
    /// The process must poll the ring at least as often as the ingester, or it would learn of changes too late. Its
    /// `heartbeatTimeout` must be at least three of the ingester's heartbeat intervals, or it could mistake the
    /// ingester for dead.
    package func checkTiming(
        heartbeatTimeout: Int64,
        against members: [RingMember]
    ) throws(Conflict) {
        for member in members {
            guard let other = member.settings, member.heartbeatAge <= 3 * other.heartbeatInterval
            else { continue }
            if pollInterval > other.pollInterval {
                throw Conflict(
                    cause:
                        "ring.pollInterval is \(pollInterval) ms in this process, but only \(other.pollInterval) ms in "
                        + "the ingester \(member.instance)"
                )
            }
            if heartbeatTimeout < 3 * other.heartbeatInterval {
                throw Conflict(
                    cause:
                        "ring.heartbeatTimeout is only \(heartbeatTimeout) ms in this process, but ring.heartbeatInterval "
                        + "is \(other.heartbeatInterval) ms in the ingester \(member.instance)"
                )
            }
        }
    }
}
