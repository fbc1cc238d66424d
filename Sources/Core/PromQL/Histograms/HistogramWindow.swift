internal import MetricsModel

/// The histograms of one series that a range function gets at one step.
struct HistogramWindow {
    /// The indexes of the window's samples in the series; not empty.
    ///
    /// Normally, these are the samples in (``start``, ``end``]. For an `anchored` or `smoothed` selector, samples
    /// around the window's edges are included too.
    let indexes: Range<Int>
    /// The exclusive start of the window, in milliseconds.
    let start: Int64
    /// The inclusive end of the window, in milliseconds.
    let end: Int64
    /// The number of samples in the window that block summaries have omitted, and that are therefore not in
    /// ``indexes``.
    var omittedCount = 0

    var first: Int { indexes.lowerBound }
    var last: Int { indexes.upperBound - 1 }
    var count: Int { indexes.count }
    var seconds: Double { Self.seconds(from: start, to: end) }

    static func seconds(from start: Int64, to end: Int64) -> Double {
        Double(end.saturatingSubtract(start)) / 1000
    }
}

extension HistogramSeries {
    /// The sum of a window's samples.
    func sum(over window: HistogramWindow) -> HistogramOutcome {
        var sum = HistogramSum(values[window.first])
        do throws(IncompatibleHistograms) {
            for index in window.indexes.dropFirst() { try sum.add(values[index]) }
        } catch {
            return HistogramOutcome(nil, .mixedSchemas)
        }
        return HistogramOutcome(sum.total, sum.notes)
    }

    /// The mean of a window's samples.
    func mean(over window: HistogramWindow) -> HistogramOutcome {
        var mean = HistogramMean(values[window.first])
        do throws(IncompatibleHistograms) {
            for index in window.indexes.dropFirst() { try mean.add(values[index]) }
        } catch {
            return HistogramOutcome(nil, .mixedSchemas)
        }
        return HistogramOutcome(mean.mean, mean.notes)
    }
}
