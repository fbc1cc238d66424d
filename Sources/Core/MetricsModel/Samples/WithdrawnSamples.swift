/// Samples of one series that a replica has to take back, because the other replicas have refused them.
package struct WithdrawnSamples: Sendable, Equatable {
    package let series: Fingerprint
    /// In any order, and without start timestamps.
    package var samples = SampleColumns()

    package init(series: Fingerprint) { self.series = series }
}
