/// Merges the samples of one series from several sources in order of time.
///
/// If several sources have a sample with the same timestamp, the value of the first source is used. Replicas should
/// agree, but if they do not, this rule keeps the result deterministic.
public struct SampleMerge {
    /// The result so far.
    public private(set) var columns: SampleColumns

    /// - Parameter memory: Columns whose storage is reused for the result; they are left empty.
    public init(emptying memory: inout SampleColumns) {
        // The caller's variable is reset so that `columns` holds the only reference to the arrays. Otherwise
        // copy-on-write would make `removeAll()` allocate new arrays.
        columns = memory
        memory = SampleColumns()
        columns.removeAll()
    }

    /// Adds the samples of one source, which must be in order of time.
    ///
    /// They are decoded directly into the result. Usually they are later than all previous samples, and need not be
    /// moved.
    ///
    /// - Parameter decode: Appends the source's samples to the columns that it is given.
    public mutating func add(_ decode: (inout SampleColumns) throws -> Void) rethrows {
        let floats = columns.timestamps.count
        let histograms = columns.histograms.timestamps.count
        try decode(&columns)
        guard !isInOrder(floats: floats, histograms: histograms) else { return }
        let run = columns.split(floats: floats, histograms: histograms)
        guard !repeats(run) else { return }
        if columns.hasOnlyPlainFloats, run.hasOnlyPlainFloats {
            mergeFloats(run)
        } else {
            merge(run)
        }
    }

    /// Whether the newly appended samples are all later than the first `floats` floats and `histograms` histograms.
    private func isInOrder(floats: Int, histograms: Int) -> Bool {
        let newest = max(
            floats > 0 ? columns.timestamps[floats - 1] : .min,
            histograms > 0 ? columns.histograms.timestamps[histograms - 1] : .min
        )
        guard floats + histograms > 0 else { return true }
        let firstFloat = floats < columns.timestamps.count ? columns.timestamps[floats] : .max
        let times = columns.histograms.timestamps
        let firstHistogram = histograms < times.count ? times[histograms] : .max
        return min(firstFloat, firstHistogram) > newest
    }

    /// Whether `run` has only floats whose timestamps are already in the result, as is usual for a second replica.
    private func repeats(_ run: SampleColumns) -> Bool {
        guard run.histograms.isEmpty, let first = run.timestamps.first else { return false }
        let start = columns.timestamps.partitioningIndex { $0 >= first }
        let end = start + run.timestamps.count
        return end <= columns.timestamps.count
            && columns.timestamps[start..<end].elementsEqual(run.timestamps)
    }

    /// Merges the floats of `run` into the result in place, without moving the samples that precede all of `run`.
    private mutating func mergeFloats(_ run: SampleColumns) {
        var (old, new) = (columns.timestamps.count, run.timestamps.count)
        columns.timestamps += run.timestamps
        columns.values += run.values
        var (times, values) = (
            exchange(&columns.timestamps, with: []), exchange(&columns.values, with: [])
        )
        // The merge fills the arrays backwards from the end. Each duplicate timestamp leaves one slot unused.
        var place = old + new
        times.withUnsafeMutableBufferPointer { times in
            values.withUnsafeMutableBufferPointer { values in
                while new > 0 {
                    let time = run.timestamps[new - 1]
                    while old > 0, times[old - 1] > time {
                        (old, place) = (old - 1, place - 1)
                        (times[place], values[place]) = (times[old], values[old])
                    }
                    new -= 1
                    if old > 0, times[old - 1] == time { continue }
                    place -= 1
                    (times[place], values[place]) = (time, run.values[new])
                }
            }
        }
        times.removeSubrange(old..<place)
        values.removeSubrange(old..<place)
        (columns.timestamps, columns.values) = (times, values)
    }

    private mutating func merge(_ run: SampleColumns) {
        var result = SampleColumns()
        result.reserve(columns.timestamps.count + run.timestamps.count)
        var (old, new) = (ColumnsCursor(columns), ColumnsCursor(run))
        while let time = old.time.map({ min($0, new.time ?? $0) }) ?? new.time {
            if old.time == time {
                if new.time == time { new.advance() }
                old.append(to: &result)
                old.advance()
            } else {
                new.append(to: &result)
                new.advance()
            }
        }
        columns = result
    }
}

/// Reads the samples of both kinds in order of time.
private struct ColumnsCursor {
    private let columns: SampleColumns
    private var float = 0
    private var histogram = 0

    init(_ columns: SampleColumns) {
        self.columns = columns
    }

    /// The time of the next sample.
    var time: Int64? {
        switch (floatTime, histogramTime) {
        case (let float?, let histogram?): min(float, histogram)
        case (let float, let histogram): float ?? histogram
        }
    }

    private var floatTime: Int64? {
        float < columns.timestamps.count ? columns.timestamps[float] : nil
    }

    private var histogramTime: Int64? {
        let times = columns.histograms.timestamps
        return histogram < times.count ? times[histogram] : nil
    }

    private var isFloat: Bool { floatTime == time }

    mutating func advance() {
        if isFloat { float += 1 } else { histogram += 1 }
    }

    func append(to result: inout SampleColumns) {
        if isFloat {
            result.append(
                columns.timestamps[float],
                columns.values[float],
                start: columns.startTimestamps.isEmpty ? 0 : columns.startTimestamps[float]
            )
        } else {
            let starts = columns.histograms.startTimestamps
            result.histograms.append(
                columns.histograms.timestamps[histogram],
                columns.histograms.values[histogram],
                start: starts.isEmpty ? 0 : starts[histogram]
            )
        }
    }
}

extension SampleColumns {
    fileprivate var hasOnlyPlainFloats: Bool { histograms.isEmpty && startTimestamps.isEmpty }

    fileprivate mutating func reserve(_ count: Int) {
        timestamps.reserveCapacity(count)
        values.reserveCapacity(count)
    }

    fileprivate mutating func append(_ timestamp: Int64, _ value: Double, start: Int64) {
        if start != 0, startTimestamps.isEmpty {
            startTimestamps = [Int64](repeating: 0, count: timestamps.count)
        }
        if start != 0 || !startTimestamps.isEmpty { startTimestamps.append(start) }
        timestamps.append(timestamp)
        values.append(value)
    }

    /// Removes and returns the floats after the first `floats`, and the histograms after the first `count`.
    fileprivate mutating func split(floats: Int, histograms count: Int) -> SampleColumns {
        let run = SampleColumns(
            timestamps: Array(timestamps[floats...]),
            values: Array(values[floats...]),
            startTimestamps: startTimestamps.isEmpty ? [] : Array(startTimestamps[floats...]),
            histograms: HistogramColumns(
                timestamps: Array(histograms.timestamps[count...]),
                values: Array(histograms.values[count...]),
                startTimestamps: histograms.startTimestamps.isEmpty
                    ? [] : Array(histograms.startTimestamps[count...])
            )
        )
        timestamps.removeLast(timestamps.count - floats)
        values.removeLast(values.count - floats)
        if !startTimestamps.isEmpty { startTimestamps.removeLast(startTimestamps.count - floats) }
        histograms.timestamps.removeLast(histograms.timestamps.count - count)
        histograms.values.removeLast(histograms.values.count - count)
        if !histograms.startTimestamps.isEmpty {
            histograms.startTimestamps.removeLast(histograms.startTimestamps.count - count)
        }
        return run
    }
}

extension HistogramColumns {
    fileprivate mutating func append(_ timestamp: Int64, _ value: Histogram, start: Int64) {
        if start != 0, startTimestamps.isEmpty {
            startTimestamps = [Int64](repeating: 0, count: timestamps.count)
        }
        if start != 0 || !startTimestamps.isEmpty { startTimestamps.append(start) }
        timestamps.append(timestamp)
        values.append(value)
    }
}
