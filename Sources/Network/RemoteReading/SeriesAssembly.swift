internal import MetricsModel
internal import PrometheusBlocks
internal import RemoteWrite

/// Joins the consecutive messages that a remote read response has for one series.
///
/// Chunks may reach beyond the requested time range, and chunks from different replicas may overlap.
struct SeriesAssembly {
    typealias Take = (Labels, SampleColumns) throws -> Void

    private let range: TimeRange
    private var labels: Labels?
    private var merge: SampleMerge
    /// About how many bytes the samples of the series take.
    private var size = 0

    static let maximumSize = 256 << 20

    init(range: TimeRange) {
        self.range = range
        var none = SampleColumns()
        merge = SampleMerge(emptying: &none)
    }

    /// Adds chunks; if they begin a new series, the previous series is passed to `take`.
    mutating func add(
        _ labels: Labels,
        _ chunks: [RemoteReadMessages.ReceivedChunk],
        _ take: Take
    ) throws {
        try begin(labels, take)
        for chunk in chunks {
            try add { [range] samples in
                do throws(PrometheusFormatError) {
                    try ChunkDecoder.decode(
                        bytes: chunk.bytes,
                        encoding: chunk.encoding,
                        within: range,
                        into: &samples
                    )
                } catch {
                    throw ReadFailure(.final, "a chunk of \(labels) cannot be read: \(error)")
                }
            }
        }
    }

    /// Adds raw samples; if they begin a new series, the previous series is passed to `take`.
    mutating func add(_ series: RemoteReadMessages.ReceivedSeries, _ take: Take) throws {
        try begin(series.labels, take)
        try add { [range] samples in
            for index in Self.order(of: series.timestamps, in: range) {
                samples.append(timestamp: series.timestamps[index], value: series.values[index])
            }
        }
        guard !series.histograms.isEmpty else { return }
        var messages: [HistogramMessage] = []
        var messagesSize = 0
        for bytes in series.histograms {
            let message = try Self.histogram(bytes, of: series.labels)
            messagesSize += Self.size(of: message.histogram)
            try check(messagesSize)
            messages.append(message)
        }
        try add { [range] samples in
            for index in Self.order(of: messages.map(\.timestamp), in: range) {
                let message = messages[index]
                samples.histograms.append(timestamp: message.timestamp, value: message.histogram)
            }
        }
    }

    /// Gives the last series to `take`, if it has samples.
    mutating func finish(_ take: Take) throws {
        if let labels, !merge.columns.isEmpty { try take(labels, merge.columns) }
        var memory = merge.columns
        self = Self(range: range)
        merge = SampleMerge(emptying: &memory)
    }

    private mutating func begin(_ next: Labels, _ take: Take) throws {
        guard next != labels else { return }
        try finish(take)
        labels = next
    }

    private mutating func add(_ decode: (inout SampleColumns) throws -> Void) throws {
        var added = 0
        try merge.add { samples in
            let before = (samples.timestamps.count, samples.histograms.values.count)
            try decode(&samples)
            added = 24 * (samples.timestamps.count - before.0)
            for histogram in samples.histograms.values[before.1...] {
                added += Self.size(of: histogram)
            }
        }
        size += added
        try check(size)
    }

    private func check(_ size: Int) throws {
        guard size > Self.maximumSize else { return }
        throw ReadFailure(
            .tooMuch,
            "the samples of \(labels ?? .empty) take more than \(Self.maximumSize) bytes"
        )
    }

    private static func size(of histogram: Histogram) -> Int { 160 + 12 * histogram.elementCount }

    private static func histogram(
        _ bytes: UnsafeRawBufferPointer,
        of labels: Labels
    ) throws -> HistogramMessage {
        do throws(HistogramMessageError) {
            return try HistogramMessage(bytes)
        } catch {
            switch error {
            case .malformed(let error): throw ReadFailure(.message(error))
            case .refused(let fault, let time):
                throw ReadFailure(.final, "\(labels) at \(time) ms: \(fault)")
            }
        }
    }

    /// Returns the indexes of the elements of `times` that are within `range`, in order of time.
    ///
    /// If a time occurs more than once, only its first index is returned.
    private static func order(of times: [Int64], in range: TimeRange) -> [Int] {
        var indexes = times.indices.filter { range.contains(times[$0]) }
        guard zip(times, times.dropFirst()).contains(where: >=) else { return indexes }
        indexes.sort { (times[$0], $0) < (times[$1], $1) }
        return indexes.indices.filter { $0 == 0 || times[indexes[$0]] != times[indexes[$0 - 1]] }
            .map { indexes[$0] }
    }
}
