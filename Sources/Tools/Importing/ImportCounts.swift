/// The outcomes of the samples of a day or of a whole import.
package struct ImportCounts: Sendable, Equatable {
    /// Samples that were stored, or that a dry run would store.
    package var samples = 0
    package var exemplars = 0
    /// The number of series with new samples; a series is counted once for each day.
    package var series = 0
    package var blocks = 0
    /// The total size in bytes of the blocks.
    package var size = 0
    /// The number of ``samples`` that are stored although an earlier deletion request covers them.
    package var undeleted = 0
    /// The number of ``samples`` that are stored although they are past the retention period of their series.
    ///
    /// They are stored because they are still within the tenant's longest retention period.
    package var hidden = 0

    /// Samples at times for which the store already has a sample of the series.
    package var known = 0
    /// Samples at times for which the source has another sample of the series.
    package var repeated = 0
    /// Samples of HA replicas that were skipped because the store or another replica already covers their time.
    package var redundant = 0
    /// Samples that were skipped because of a possible conflict with data from another source.
    ///
    /// A conflict means that the store has, or may have, samples of the same series and time range that came from a
    /// different source.
    package var conflicting = 0
    /// Samples that are older than the tenant's retention.
    package var expired = 0
    /// Samples whose timestamps are further in the future than the tenant's limits allow.
    package var future = 0
    /// Samples of series whose labels are refused.
    package var refused = 0
    /// Histogram samples that were skipped because they are invalid or too large for a block.
    package var invalid = 0
    /// Exemplars that were skipped because their labels are invalid, or because no new sample of their series is near
    /// them in time.
    package var lostExemplars = 0

    package init() {}

    mutating func add(_ other: ImportCounts) {
        samples += other.samples
        exemplars += other.exemplars
        series += other.series
        blocks += other.blocks
        size += other.size
        undeleted += other.undeleted
        hidden += other.hidden
        known += other.known
        repeated += other.repeated
        redundant += other.redundant
        conflicting += other.conflicting
        expired += other.expired
        future += other.future
        refused += other.refused
        invalid += other.invalid
        lostExemplars += other.lostExemplars
    }
}
