internal import BackgroundWork
internal import ClusterInterface
package import ClusterMembership
internal import HashRing
internal import ServiceLifecycle
internal import Synchronization

/// Collects the ingesters' log stamps while the ring cannot be read, so that ingesters can detect a restored disk.
///
/// A log stamp is a number that increases as the write-ahead log grows. Whenever this process asks an ingester for its
/// stamp, it also sends the last stamp that it has seen from that ingester. The ingester compares that stamp with its
/// log. It can thus detect that it has started from a disk snapshot that was taken during an outage of the store.
package final class LogStampRecorder: Service {
    private struct State {
        /// The last stamp seen from each ingester, by log ID.
        ///
        /// After the outage of the store, each stamp is sent to its ingester once more and then dropped.
        var stamps: [String: Int64]
        /// The log IDs of the ingesters to which a call is in flight.
        var asked: Set<String> = []
        /// The process uptime until which this service asks all ingesters for their stamps.
        ///
        /// Each failed read of the ring postpones this deadline.
        var watchesUntil = Int64.min
    }

    private let watch: RingWatch
    private let transport: any IngesterTransport
    private let copies: (any StoreCopies)?
    private let clock: any ProcessClock
    private let state: Mutex<State>

    package init(of watch: RingWatch, over transport: any IngesterTransport, _ builder: RoleBuilder)
    {
        (self.watch, self.transport, copies, clock) = (
            watch, transport, builder.copies, builder.clock
        )
        state = Mutex(
            State(stamps: builder.copies?.load([String: Int64].self, from: .stamps) ?? [:])
        )
        // Collect stamps for one heartbeat timeout after each failed read of the ring. If no further read fails in that
        // time, the store is back, and the ingesters save their stamps in the store again with each heartbeat.
        let time = builder.settings.membership.heartbeatTimeout.milliseconds
        watch.observe { [weak self] event in
            guard let self, case .readingFailed = event else { return }
            state.withLock { $0.watchesUntil = clock.uptime + time }
        }
    }

    package func run() async throws {
        await GracefulStop.cancelling { [self] in
            await withDiscardingTaskGroup { calls in
                var saved = state.withLock { $0.stamps }
                while (try? await clock.sleep(.seconds(1))) != nil {
                    for member in takeDueMembers() { calls.addTask { await self.ask(member) } }
                    let stamps = state.withLock { $0.stamps }
                    guard exchange(&saved, with: stamps) != stamps else { continue }
                    copies?.save(stamps.isEmpty ? nil : stamps, as: .stamps)
                }
            }
        }
    }

    private func takeDueMembers() -> [RingMember] {
        let members = watch.ring.members
        return state.withLock { state in
            let asksAll = clock.uptime < state.watchesUntil
            guard !members.isEmpty, asksAll || !state.stamps.isEmpty else { return [] }
            let logs = Set(members.map(\.logID))
            state.stamps = state.stamps.filter { logs.contains($0.key) }
            return members.filter {
                (asksAll || state.stamps[$0.logID] != nil) && state.asked.insert($0.logID).inserted
            }
        }
    }

    private func ask(_ member: RingMember) async {
        let seen = state.withLock { $0.stamps[member.logID] } ?? 0
        let stamp = try? await transport.client(of: member).logStamp(lastSeen: seen)
        state.withLock { state in
            state.asked.remove(member.logID)
            if let stamp {
                state.stamps[member.logID] = clock.uptime < state.watchesUntil ? stamp : nil
            }
        }
    }
}
