/// What one ingester knows about the samples that clients have sent for a tenant.
///
/// Times are milliseconds since the Unix epoch.
public enum SentSamples: Sendable, Equatable {
    /// The timestamp of the newest sample; see ``IngesterClient/newestSent(by:)``.
    case newest(Int64)
    /// No sample has arrived since the ingester started.
    ///
    /// `servingSince` is the time when the ingester began to accept requests; nil if that is not known.
    case nothing(servingSince: Int64?)

    /// The timestamp of the newest sample; nil if no sample has arrived.
    package var newestTime: Int64? {
        if case .newest(let time) = self { time } else { nil }
    }

    /// Whether the ingester was down when a sample with this timestamp was taken, and has received nothing since.
    package func wasDown(at time: Int64) -> Bool {
        if case .nothing(let start?) = self { start > time } else { false }
    }
}
