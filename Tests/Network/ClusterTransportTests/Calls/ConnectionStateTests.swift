import Testing

@testable import ClusterTransport

@Suite struct ConnectionStateTests {
    enum Event {
        case connected
        case failed
        case lost
        case stop
    }

    @Test(
        arguments: [
            // All calls wait for the first attempt to connect, and for the first attempt after a connection is lost.
            ([], "wait", "wait"), ([.connected], "use", "use"),
            ([.connected, .lost], "wait", "wait"),
            // After a failed attempt, a call waits only if it has asked to.
            ([.failed], "fail", "wait"), ([.connected, .lost, .failed, .failed], "fail", "wait"),
            ([.failed, .connected], "use", "use"),
            // After a stop, no event changes the state.
            ([.stop], "stopped", "stopped"), ([.connected, .stop, .lost], "stopped", "stopped"),
            ([.stop, .failed], "stopped", "stopped"), ([.stop, .connected], "stopped", "stopped"),
        ] as [([Event], String, String)]
    )
    func `calls wait, begin or fail`(events: [Event], impatient: String, patient: String) {
        var state = ConnectionState<Int>()
        for event in events {
            switch event {
            case .connected: state.connected(1)
            case .failed: state.failed(CallError(.unavailable, "refused"))
            case .lost: state.lost()
            case .stop: state.stop()
            }
        }
        #expect(Self.text(of: state.answer(isPatient: false)) == impatient)
        #expect(Self.text(of: state.answer(isPatient: true)) == patient)
    }

    private static func text(of answer: ConnectionState<Int>.Answer) -> String {
        switch answer {
        case .use: "use"
        case .wait: "wait"
        case .fail: "fail"
        case .stopped: "stopped"
        }
    }

    @Test func `waits double up to the longest, and differ`() {
        var settings = TransportSettings()
        settings.shortestReconnectDelay = .milliseconds(50)
        settings.longestReconnectDelay = .milliseconds(300)
        for (failures, longest) in zip(1..., [50, 100, 200, 300, 300]) {
            let waits = (0..<20).map { _ in settings.reconnectDelay(afterFailures: failures) }
            let expected = Duration.milliseconds(longest / 2)...Duration.milliseconds(longest)
            #expect(waits.allSatisfy(expected.contains) && Set(waits).count > 1)
        }
    }
}
