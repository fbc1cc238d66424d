internal import Synchronization

/// Tells its listeners to reload at once, without waiting for their next poll.
///
/// The process sends this signal on SIGHUP, and `OverridesWatch` then reloads the per-tenant limits.
package final class ReloadSignal: Sendable {
    private let listeners = Mutex<[AsyncStream<Void>.Continuation]>([])

    package init() {}

    package func send() {
        for listener in listeners.withLock({ $0 }) { listener.yield() }
    }

    /// Calls the body after each wait and after each ``send()``, until the task is cancelled.
    ///
    /// - Parameter wait: Sleeps for one interval.
    package func repeatedly(
        after wait: @escaping @Sendable () async throws -> Void,
        _ body: () async -> Void
    ) async {
        let (reasons, feed) = AsyncStream.makeStream(
            of: Void.self,
            bufferingPolicy: .bufferingNewest(1)
        )
        listeners.withLock { $0.append(feed) }
        let (pauses, pause) = AsyncStream.makeStream(
            of: Void.self,
            bufferingPolicy: .bufferingNewest(1)
        )
        await withTaskGroup(of: Void.self) { group in
            // Start each wait only after `body` has returned, so that the time spent in `body` does not shorten the
            // wait.
            group.addTask {
                for await _ in pauses where (try? await wait()) != nil { feed.yield() }
            }
            pause.yield()
            for await _ in reasons {
                await body()
                pause.yield()
            }
            group.cancelAll()
        }
    }
}
