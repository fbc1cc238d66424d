internal import MetricsModel

/// The times at which each histogram has samples on one side of an indicator: in its total, or in its good bucket.
///
/// Relabelling can drop some series of a histogram. The events of the other side are then neither good nor bad.
struct SampledHistograms {
    /// The times at which any of the histograms has samples.
    private(set) var ofAny = Coverage()
    private let selector: CounterSelector
    /// The times by the labels of a histogram, whose name has no suffix.
    private var times: [Labels: Coverage] = [:]

    static let missingBuckets: ByteString =
        "At times the buckets have no samples, and the events of these times are left out."
    static let missingTotal: ByteString =
        "At times a histogram has no total, and its events of these times are left out. If its bucket +Inf is dropped, use its _count as total, and one of its buckets as good."

    private static let suffixes = ["_bucket", "_count"]

    init(of selector: CounterSelector) { self.selector = selector }

    mutating func add(_ life: Lifetime, of instrument: Instrument) {
        let (histogram, margin) = (
            Self.histogram(of: instrument), (life.interval ?? Slots.minute) / 2
        )
        for run in life.runs {
            let span = run.lowerBound - margin...run.upperBound + margin
            ofAny.add(span)
            times[histogram, default: Coverage()].add(span)
        }
    }

    /// The times at which this side has samples of the same histogram as an instrument of the other side.
    ///
    /// - Returns: nil if the selector of this side does not select that histogram.
    func times(beside instrument: Instrument) -> Coverage? {
        let histogram = Self.histogram(of: instrument)
        let isSelected = (Self.suffixes + [""]).contains {
            selector.matchers.allMatch(
                histogram.setting(Labels.metricName, to: histogram.name + $0)
            )
        }
        return isSelected ? times[histogram] ?? Coverage() : nil
    }

    private static func histogram(of instrument: Instrument) -> Labels {
        let name = instrument.labels.name
        guard let suffix = suffixes.first(where: name.hasSuffix) else { return instrument.labels }
        return instrument.labels.setting(Labels.metricName, to: String(name.dropLast(suffix.count)))
    }
}
