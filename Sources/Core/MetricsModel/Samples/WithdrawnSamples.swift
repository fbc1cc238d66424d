/// Samples of one series that one replica accepted but must remove, because the other replicas refused them.
package struct WithdrawnSamples: Sendable, Equatable {
    package let series: Fingerprint
    /// The samples, in any order, and without start timestamps.
    package var samples = SampleColumns()

    package init(series: Fingerprint) { self.series = series }

    /// Compares floats by their bits, so that NaN equals itself.
    package static func == (left: Self, right: Self) -> Bool {
        left.series == right.series && left.samples.timestamps == right.samples.timestamps
            && left.samples.values.map(\.bitPattern) == right.samples.values.map(\.bitPattern)
            && left.samples.histograms == right.samples.histograms
    }
}
