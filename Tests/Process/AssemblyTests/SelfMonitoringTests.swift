import Testing

@testable import Assembly

@Suite struct SelfMonitoringTests {
    @Test(arguments: [
        (1, Duration.seconds(15), Duration.seconds(1)),
        (59, .seconds(15), .seconds(1)), (60, .seconds(15), .seconds(15)),
        (1, .milliseconds(200), .milliseconds(200)),
    ])
    func `the first minute has a sample each second`(
        count: Int,
        interval: Duration,
        pause: Duration
    ) {
        #expect(SelfMonitoring.pause(after: count, interval: interval) == pause)
    }
}
