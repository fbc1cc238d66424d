public import ClusterInterface
public import MetricsModel
internal import PromQL
internal import Synchronization

/// This process's latest copy of the data losses that no operator has acknowledged.
///
/// Queries get their warnings about lost samples from this copy.
public final class LossCopy: Sendable {
    private struct State {
        var losses: [DataLoss] = []
        /// The uptime in milliseconds at which the last successful read of the losses began; nil if there was none.
        var readAt: Int64?
        var revision = 0
        var lastDeparture = Int64.min
    }

    private let store: any DataLossStore
    private let maximumAge: Int64
    /// Returns a counter that changes whenever a check after a database failover may have recorded data losses; see
    /// `StoreFollower.revision`.
    let revision: @Sendable () -> Int
    private let lastDeparture: @Sendable () -> Int64
    private let doubt: @Sendable () -> String?
    private let uptime: @Sendable () -> Int64
    private let state = Mutex(State())

    /// The maximum number of losses that the warnings of one response list individually.
    static let maximumWarnings = 10

    /// - Parameters:
    ///   - maximumAge: If the copy is older than this many milliseconds, a query reads the losses from the store again.
    ///   - revision: Returns `StoreFollower.revision`. If this number has changed, a query also reads the losses again.
    ///   - uptime: Returns the time of a monotonic clock, in milliseconds.
    public convenience init(
        store: any DataLossStore,
        maximumAge: Int64,
        revision: @escaping @Sendable () -> Int,
        uptime: @escaping @Sendable () -> Int64
    ) {
        self.init(
            store: store,
            maximumAge: maximumAge,
            revision: revision,
            doubt: { nil },
            uptime: uptime
        )
    }

    /// - Parameters:
    ///   - lastDeparture: Returns the latest time at which an ingester may have left the ring (`ReadSet.knownSince`).
    ///     When this value changes, the next query reads the losses again. The copy could otherwise lack the loss of a
    ///     dead ingester's samples, which is recorded only a moment before that ingester is removed from the ring.
    ///   - doubt: Returns the reason why losses may have gone unnoticed; see `StoreFollower.warning`.
    package init(
        store: any DataLossStore,
        maximumAge: Int64,
        revision: @escaping @Sendable () -> Int,
        lastDeparture: @escaping @Sendable () -> Int64 = { .min },
        doubt: @escaping @Sendable () -> String?,
        uptime: @escaping @Sendable () -> Int64
    ) {
        self.store = store
        self.maximumAge = maximumAge
        self.revision = revision
        self.lastDeparture = lastDeparture
        self.doubt = doubt
        self.uptime = uptime
    }

    /// The losses as they were last read, sorted by number.
    public var losses: [DataLoss] { state.withLock { $0.losses } }

    /// Reads the losses again; if that fails, the copy stays as it is.
    public func refresh() async throws {
        let (began, revision, lastDeparture) = (uptime(), revision(), lastDeparture())
        var losses = try await store.unacknowledgedLosses()
        let gone = Set(self.losses).subtracting(losses)
        if !gone.isEmpty {
            // If losses have vanished from the store, record them again, because the database may have reverted to an
            // earlier state. Recording a loss that was acknowledged has no effect.
            //
            // Skip losses with the cause `.objectsUnknown`, which means that the bucket has blocks that the catalog
            // lacks. A recovery deletes such a loss on purpose, and the sweep records it again if it still applies.
            for loss in self.losses where gone.contains(loss) && loss.cause != .objectsUnknown {
                try await store.record(loss)
            }
            losses = try await store.unacknowledgedLosses()
        }
        state.withLock { [losses] state in
            if began >= state.readAt ?? .min {
                state = State(
                    losses: losses,
                    readAt: began,
                    revision: revision,
                    lastDeparture: lastDeparture
                )
            }
        }
    }

    /// The warnings about lost samples for an answer that has read these time ranges.
    ///
    /// Call this method after the answer was fetched, so that it also reports losses that occurred during the fetch.
    ///
    /// The copy of the losses is recent enough for that purpose. A process that discards samples first records the
    /// loss, and then waits until this copy has expired. A database failover or the removal of an ingester from the
    /// ring has no such wait; instead, either event makes the next query read the losses again.
    public func warnings(for tenants: [TenantID], in ranges: [TimeRange]) async -> [String] {
        await warnings(for: tenants, in: ranges, isWithoutStore: false)
    }

    /// - Parameter isWithoutStore: Whether the answer already warns that the store is unavailable, so that it needs no
    ///   second warning if the losses cannot be read.
    func warnings(
        for tenants: [TenantID],
        in ranges: [TimeRange],
        isWithoutStore: Bool
    ) async -> [String] {
        let known = state.withLock { $0 }
        var failure: [String] = []
        let isOld = known.readAt.map { uptime() - $0 > maximumAge } ?? true
        if isOld || known.revision != revision() || known.lastDeparture != lastDeparture() {
            do { try await refresh() } catch {
                let cause = (error as? StoreError)?.refusal ?? "\(error)"
                if !isWithoutStore { failure.append(LossWarning.unreadable.text(cause)) }
            }
        }
        if let doubt = doubt() { failure.append(LossWarning.unchecked.text(doubt)) }
        let found = losses.compactMap { $0.warning(for: tenants, in: ranges) }
        let rest = found.count - Self.maximumWarnings
        let more =
            rest > 0 ? [LossWarning.recorded.text("\(rest) more losses touch this query")] : []
        return Array(found.prefix(Self.maximumWarnings)) + more + failure
    }
}

extension DataLoss {
    /// A sentence that says what was lost and why, without a full stop.
    public var sentence: String {
        "samples of \(tenant.map { "tenant \"\($0.name)\"" } ?? "any tenant") from "
            + "\(CalendarDate.text(milliseconds: range.start)) to "
            + "\(CalendarDate.text(milliseconds: range.end)) may be missing"
            + (cause == .objectsUnknown ? " or shown although deleted" : "")
            + ", because \(cause.text)"
    }

    /// The warning for an answer that has read these time ranges; nil if this loss cannot affect the answer.
    fileprivate func warning(for tenants: [TenantID], in ranges: [TimeRange]) -> String? {
        if ranges.contains(where: { affectsLateSamples(in: $0) }) {
            return LossWarning.recorded.text(
                "\(sentence); older samples that arrived late in that time may be missing too",
                number: "\(number)"
            )
        }
        let isAffected = tenants.contains { tenant in ranges.contains { affects(tenant, in: $0) } }
        return isAffected ? LossWarning.recorded.text(sentence, number: "\(number)") : nil
    }
}
