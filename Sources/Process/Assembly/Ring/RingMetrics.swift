internal import CoreMetrics
package import HashRing
internal import Telemetry

/// `engram_ring_members{state}`.
package struct RingMetrics: Sendable {
    private let gauges = ShownMember.states.map { state in
        (
            state,
            Gauge(
                label: "engram_ring_members",
                help:
                    "Ingesters on the ring, by state; UNHEALTHY if the last heartbeat is too old.",
                dimensions: [("state", state)]
            )
        )
    }

    package init() {}

    package func record(_ members: [ShownMember]) {
        for (state, gauge) in gauges { gauge.record(members.count { $0.state == state }) }
    }
}
