internal import BackgroundWork
internal import ClusterInterface
internal import Logging
internal import Querying
internal import ServiceLifecycle

/// Refreshes the copy of the deletion requests that queries use while the store is unavailable.
struct DeletionCopyService: Service {
    let copy: DeletionCopy
    let store: any DeletionStore
    let copies: (any StoreCopies)?
    let clock: any ProcessClock
    let logger: Logger

    /// The time between refreshes, and so the maximum age of the copy when the store becomes unavailable.
    private static let interval = Duration.seconds(10)
    /// The time between attempts until the store has answered once, for example while its schema is being created.
    private static let firstInterval = Duration.seconds(1)

    func run() async throws {
        var pause = Self.firstInterval
        let job = PeriodicJob(every: pause, jitter: 0.8...1, startsAtOnce: true, on: clock)
        await job.run {
            do {
                try await copy.refresh(from: store)
                pause = Self.interval
                copies?.save(copy.saved, as: .deletions)
            } catch {
                if error is DeletionCopy.TooLarge {
                    pause = Self.interval
                    copies?.save(copy.saved, as: .deletions)
                } else if copy.age == nil,
                    let saved = copies?.load(DeletionCopy.Saved.self, from: .deletions)
                {
                    copy.restore(saved)
                }
                logger.debug("cannot read deletion requests", metadata: ["error": "\(error)"])
            }
        }
    }
}
