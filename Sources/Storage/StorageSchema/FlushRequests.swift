internal import ClusterInterface
internal import HashRing
package import MetricsModel

/// Lets a command ask a server to flush a tenant, by passing the request through the store.
///
/// Commands use this if they cannot reach the ingesters.
///
/// The request, its acceptance by one server, and the response are each stored as a lease. Because leases expire,
/// nothing is left behind if the command or the server dies.
package struct FlushRequests: Sendable {
    /// The error for an unconfirmed flush: ingesters may still hold samples of the tenant.
    package struct Failure: Error, CustomStringConvertible {
        package let description: String
        /// Whether the cause is a stopped standalone `engram`, whose write-ahead log is the only place that may hold
        /// unflushed samples.
        package var isSingleStopped = false
    }

    static let leasePrefix = "flushes/"
    private static let success = "flushed"
    /// The polling intervals.
    ///
    /// A server polls at the `idle` interval while there is no request. During a request, both the command and the
    /// server poll at the `busy` interval.
    package static let intervals = (idle: Duration.seconds(2), busy: Duration.milliseconds(100))
    private static let acceptanceTime = Duration.seconds(10)
    private static let flushTime = Duration.seconds(300)

    private let store: any SQLStore & RoleStore

    package init(_ store: any SQLStore & RoleStore) { self.store = store }

    /// Returns when all samples of a tenant that were acknowledged before the call are in blocks.
    package func flush(_ tenant: TenantID) async throws {
        let hasMembers = try await store.members().contains(where: \.mayHoldSamples)
        if !hasMembers {
            guard let isClosed = try await store.isUnflushedLogClosed() else { return }
            if isClosed {
                throw Failure(
                    description: "engram has stopped without a flush",
                    isSingleStopped: true
                )
            }
        }
        let id = "\(UInt64.random(in: 0 ... .max))"
        let request = try await note("asked/\(id)", "\(id) \(tenant)", lasting: Self.acceptanceTime)
        let start = ContinuousClock.now
        while true {
            try await Task.sleep(for: Self.intervals.busy)
            let notes = try await store.leaseHolders(Self.leasePrefix + id + "/")
            if let answer = notes.first(where: { $0 != id }) {
                if let request { try await store.releaseLease(request) }
                guard answer == Self.success else { throw Failure(description: answer) }
                return
            }
            if notes.isEmpty, .now - start > Self.acceptanceTime {
                throw Failure(
                    description: "no engram or querier has answered the request for a flush",
                    isSingleStopped: !hasMembers
                )
            }
        }
    }

    /// Carries out the requests that no other server has accepted, and returns whether there were any.
    package func answer(flushing flush: (TenantID) async throws -> Void) async throws -> Bool {
        let requests = try await store.leaseHolders(Self.leasePrefix + "asked/")
        for request in requests {
            let words = request.split(separator: " ").map(String.init)
            guard words.count == 2, let tenant = try? TenantID(words[1]),
                try await note(words[0] + "/accepted", words[0], lasting: Self.flushTime) != nil
            else { continue }
            var answer = Self.success
            do { try await flush(tenant) } catch { answer = "\(error)" }
            _ = try await note(words[0] + "/answer", answer, lasting: Self.flushTime)
        }
        return !requests.isEmpty
    }

    private func note(_ name: String, _ text: String, lasting: Duration) async throws -> Lease? {
        try await store.acquireLease(
            Self.leasePrefix + name,
            of: KnownProcess.leaseTenant,
            holder: text,
            lasting: lasting
        )
    }
}
