internal import CoreMetrics
package import HashRing
internal import Telemetry

/// The metrics that show the state of the ring as this process sees it.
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
    private let margin = Gauge(
        label: "engram_ring_tolerated_failures",
        help:
            "Further ingesters, or zones, that may fail before requests are refused; negative if they are already."
    )

    package init() {}

    package func record(_ members: [ShownMember], toleratedFailures: Int = 0) {
        margin.record(toleratedFailures)
        for (state, gauge) in gauges { gauge.record(members.count { $0.state == state }) }
    }
}
