/// Tracks the timestamp of the newest sample of a group's tenant, and how far it lags behind the evaluations.
///
/// Times are milliseconds since the Unix epoch.
struct SampleArrival: Sendable, Equatable, Codable {
    /// The timestamp of the newest sample from a client.
    ///
    /// It is saved in the store, because ingesters forget it when they restart.
    var newest: Int64
    /// How far ``newest`` was behind the time of the last evaluation that was not a catch-up, in milliseconds.
    var lag = Int64.max
    /// The usual lag of the senders' newest sample, in milliseconds; nil until ``LagHistory`` has learned it.
    var usualLag: Int64?
    /// The last evaluation time at which the senders were silent.
    var silentAt: Int64?
}

extension GroupState {
    /// Records the timestamp of the tenant's newest sample.
    ///
    /// A timestamp well ahead of `now` stems from a clock that has jumped. It is dropped, because it would hide every
    /// outage of the senders until that time.
    ///
    /// - Parameter time: The newest timestamp in the ingesters; nil if they do not know it, for example after a restart.
    mutating func note(newestSent time: Int64?, at now: Int64) {
        let latest = now + GroupQueue.clockTolerance
        if let saved = arrival?.newest, saved > latest { arrival = nil }
        guard let time else { return }
        guard time <= latest else {
            // Drop the saved timestamp too. It cannot advance while the new timestamps are dropped, so active senders
            // would look silent.
            arrival = nil
            return
        }
        let newest = max(time, arrival?.newest ?? time)
        if arrival == nil { arrival = SampleArrival(newest: newest) }
        arrival?.newest = newest
    }

    /// Records how far the tenant's newest sample lags behind `slot`; call it for an evaluation that runs on time.
    mutating func noteLag(at slot: Int64) {
        guard let newest = arrival?.newest else { return }
        arrival?.lag = max(0, slot - newest)
        if (RuleEvaluation.silence..<RuleEvaluation.maximumSilence).contains(slot - newest) {
            arrival?.silentAt = slot
        }
    }
}
