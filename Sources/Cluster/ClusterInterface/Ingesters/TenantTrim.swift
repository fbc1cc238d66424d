/// The first log segments whose records one tenant still needs.
///
/// Segments stay as long as any tenant needs them, so they may contain samples that were flushed and then deleted. A
/// replay skips the tenant's records in older segments. Deleted samples therefore do not come back even if the later
/// records that mark them as flushed are damaged.
public struct TenantTrim: Sendable, Equatable {
    /// The first segment needed for samples; all samples in earlier segments are in blocks.
    public var samples: UInt64
    /// The first segment needed for exemplars and metadata; not less than ``samples``.
    ///
    /// This segment or a later one repeats the entries that are still needed. Checkpoints of earlier positions are out
    /// of date.
    public var rest: UInt64

    public init(samples: UInt64, rest: UInt64) {
        self.samples = samples
        self.rest = rest
    }
}
