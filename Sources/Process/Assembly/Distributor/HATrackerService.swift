internal import BackgroundWork
internal import ClusterInterface
internal import Distribution
internal import Logging
internal import ServiceLifecycle

/// Shares the elected HA replicas between distributors through the store, and replays the failover buffer after an
/// election.
///
/// While the store is unavailable, the elections that were read last apply.
struct HATrackerService: Service {
    let distributor: Distributor
    let settings: HATrackerSettings
    let copies: (any StoreCopies)?
    let clock: any ProcessClock
    let logger: Logger

    /// Every Nth poll reads all election rows, where N is this number; the other polls read only recently written rows.
    private static let pollsForAll = 12
    /// The maximum time between two rounds of this service's loop.
    private static let longestTick = Duration.seconds(1)
    /// The average interval at which HA clusters that have stopped sending are removed.
    private static let forgetInterval = Duration.seconds(300)

    func run() async throws {
        var nextPoll = uptime
        var nextForget = uptime + jittered(Self.forgetInterval)
        var lastRead: Duration?
        var polls = 0
        var copy = ElectionCopy(in: copies)
        var isAway = false
        await PeriodicJob(every: tick, startsAtOnce: true, on: clock).run {
            do {
                // Remember whether this round polls the store. Only a successful poll proves that the store is
                // available again, because a round without a poll might not call the store.
                let isPoll = uptime >= nextPoll
                if isPoll {
                    let begin = uptime
                    nextPoll = begin + jittered(pollInterval)
                    // Read 30 s further back than the last poll, because a transaction that commits after that poll can
                    // contain rows with an earlier time.
                    let span = polls % Self.pollsForAll == 0 ? nil : lastRead.map { begin - $0 }
                    let rows = try await distributor.readElectionRows(
                        changedWithin: span.map { $0 + .seconds(30) },
                        at: clock.wallClock
                    )
                    copy.take(rows, areAll: span == nil)
                    lastRead = begin
                    polls += 1
                }
                try await distributor.writeElections(at: clock.wallClock)
                if uptime >= nextForget {
                    nextForget = uptime + jittered(Self.forgetInterval)
                    try await distributor.forgetSilentClusters()
                }
                if isAway, isPoll {
                    logger.info("elected HA replicas can be read again")
                    isAway = false
                }
            } catch is CancellationError {
                return
            } catch {
                distributor.restoreElections(copy.restore(), at: clock.wallClock)
                if !isAway {
                    logger.warning(
                        "cannot read or write elected HA replicas",
                        metadata: ["error": "\(error)"]
                    )
                }
                isAway = true
            }
            await distributor.replayElected()
        }
    }

    /// The time between two rounds of this service's loop.
    ///
    /// It is a fraction of the intervals at which distributors write and read elections.
    private var tick: Duration {
        min(
            Self.longestTick,
            .milliseconds(settings.updateTimeoutMilliseconds) / 5,
            pollInterval / 2
        )
    }

    private var uptime: Duration { .milliseconds(clock.uptime) }

    private var pollInterval: Duration { .milliseconds(settings.pollMilliseconds) }

    /// Adds jitter to an interval, so that processes that started together do not poll at the same time.
    private func jittered(_ interval: Duration) -> Duration {
        interval * clock.random(in: 0.8...1.2)
    }
}
