import ClusterInterface
import Testing

@Suite struct BackoffTests {
    private let backoff = Backoff(first: .seconds(1), longest: .seconds(10))

    @Test(arguments: zip([0, 1, 2, 4, 5, Int.max], [0, 1, 2, 8, 10, 10]))
    func `waits double up to the longest`(failures: Int, seconds: Int) {
        #expect(backoff.wait(afterFailures: failures) == .seconds(seconds))
    }

    @Test func `jitter also shortens the longest wait`() {
        #expect(backoff.wait(afterFailures: 99, jitter: 0.5) == .seconds(5))
    }

    @Test(arguments: zip([Int.min, 7, Int.max], [1, 7, 10]))
    func `a server can ask for a longer wait, up to the longest`(requested: Int, seconds: Int) {
        let wait = backoff.wait(afterFailures: 2, jitter: 0.5, atLeast: .seconds(requested))
        #expect(wait == .seconds(seconds))
    }
}
