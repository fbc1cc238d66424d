/// The oldest log segments whose records one tenant still needs.
///
/// A segment stays on disk as long as any tenant needs it, so it may contain samples that were flushed and then
/// deleted. A replay skips this tenant's records in the segments before the ones given here. So deleted samples do not
/// come back, even if the later records that mark them as flushed are damaged.
public struct TenantTrim: Sendable, Equatable {
    /// The first segment needed for samples; all samples in earlier segments are in blocks.
    public var samples: UInt64
    /// The first segment needed for exemplars and metadata; not less than ``samples``.
    ///
    /// Any exemplars and metadata from earlier segments that the tenant still needs have been written again, to this
    /// segment or a later one. A checkpoint's copy of the tenant is out of date if the copy was made before this
    /// segment began.
    public var rest: UInt64

    public init(samples: UInt64, rest: UInt64) {
        self.samples = samples
        self.rest = rest
    }
}
