/// The first log segments whose records one tenant still needs.
///
/// Segments stay as long as any tenant needs them, so they may contain samples that were stored and then deleted. A
/// replay skips the tenant's older records, whether or not it can read the later ones that say what became of them.
public struct TenantTrim: Sendable, Equatable {
    /// All samples in earlier segments are in blocks.
    public var samples: UInt64
    /// This segment or a later one repeats the exemplars and metadata that are still needed, and checkpoints of earlier
    /// positions are out of date; it is not less than ``samples``.
    public var rest: UInt64

    public init(samples: UInt64, rest: UInt64) {
        self.samples = samples
        self.rest = rest
    }
}
