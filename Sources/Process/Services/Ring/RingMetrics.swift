internal import CoreMetrics
internal import HashRing

/// `engram_ring_members{state}`.
struct RingMetrics: Sendable {
    private let gauges = ShownMember.states.map { state in
        (state, Gauge(label: "engram_ring_members", dimensions: [("state", state)]))
    }

    func record(_ members: [ShownMember]) {
        for (state, gauge) in gauges { gauge.record(members.count { $0.state == state }) }
    }
}
