internal import MetricsModel

/// The constants of summaries, which `docs/reference/formats/block.md` describes.
enum SummaryLayout {
    /// The format version of summaries, which is stored as the first byte of each timestamp page and also applies to
    /// the value pages.
    static let version: UInt8 = 1
    /// The numbers of the two summary sections (timestamps and values) in the directory.
    ///
    /// They are not cases of ``BlockSection``, because adding cases would change the released public API. Error
    /// messages therefore report summary pages as further pages of the ordinary timestamp and value sections.
    static let timesSection: UInt8 = 9
    static let valuesSection: UInt8 = 10
    /// The target size of a summary page; it is smaller than for other pages, so that a query of few series reads little.
    static let pageTargetSize = 16 << 10
    /// The minimum number of series that a flushed block must have to store summary timestamps, which speed up counting
    /// series.
    static let fewestSeries = 1024
    /// The maximum number of kept samples per summary; a series that needs more gets no summary.
    static let maximumKeptCount = 2048

    /// The kind of a row's summary, which is stored as the first byte of its values.
    enum Kind: UInt8 {
        case absent = 0
        /// Values never decrease across a run of omitted samples, including the kept samples at its ends.
        ///
        /// Apart from staleness markers, no value is NaN or -0.
        case rising = 1
        /// The values are arbitrary, so the resets, minima and maxima of the omitted samples are stored.
        case any = 2
    }
}

/// What the omitted samples between two kept samples contribute to the results of query functions.
struct OmittedFacts {
    private(set) var changes = 0
    /// The number of counter resets that the omitted samples add, compared with looking only at the two kept samples.
    ///
    /// It can be -1. This happens if the second kept value is lower than the first, but a NaN among the omitted samples
    /// hides that decrease.
    private(set) var resets = 0
    /// The minimum of the omitted values, or the first of several equal minima; NaN only if all omitted values are NaN.
    private(set) var minimum: Double
    private(set) var maximum: Double

    /// - Parameter values: The values of a kept sample, of one or more omitted samples, and of the next kept sample.
    init(_ values: Slice<UnsafeBufferPointer<Double>>) {
        let (first, last) = (values.startIndex, values.endIndex - 1)
        let values = values.base
        (minimum, maximum) = (values[first + 1], values[first + 1])
        for index in first + 1...last {
            let value = values[index]
            changes += value.isChange(from: values[index - 1]) ? 1 : 0
            resets += value < values[index - 1] ? 1 : 0
            guard index < last else { break }
            if value < minimum || minimum.isNaN { minimum = value }
            if value > maximum || maximum.isNaN { maximum = value }
        }
        if values[last].isChange(from: values[first]) { changes -= 1 }
        if values[last] < values[first] { resets -= 1 }
    }
}
