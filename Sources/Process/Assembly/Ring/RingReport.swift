package import ClusterMembership
internal import HashRing
package import Logging
package import Telemetry

/// Reports the state of the ring to operators, in logs and in `/ready`.
package struct RingReport: Sendable {
    /// The process's readiness, in which the state of the ring is reported; nil if the process can work without a ring.
    let readiness: Readiness?
    let logger: Logger

    package static let condition = "ring"

    package init(readiness: Readiness?, logger: Logger) {
        self.readiness = readiness
        self.logger = logger
    }

    package func note(_ event: RingWatch.Event) {
        switch event {
        case .read: readiness?.set(Self.condition, .ready)
        case .readingFailed(let error, let isKnown):
            logger.warning("ring cannot be read", metadata: ["error": "\(error)"])
            guard !isKnown else { return }
            readiness?.set(
                Self.condition,
                .notReady(reason: "the ring has not been read yet: \(error)")
            )
        case .forgotten(let member):
            logger.notice(
                "dead ingester removed from the ring: all its samples are in blocks",
                metadata: [
                    "instance": "\(member.instance)",
                    "silent": "\(Duration.milliseconds(member.heartbeatAge))",
                ]
            )
        case .notForgotten(_, let error):
            // The removal has failed because the ingester is alive again or because the store is unavailable. Log only
            // at debug level, because the next read of the ring shows the cause.
            logger.debug("dead ingester not removed from the ring", metadata: ["error": "\(error)"])
        }
    }
}
