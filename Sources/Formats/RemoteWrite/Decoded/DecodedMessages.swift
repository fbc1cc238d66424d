public import MetricsModel

/// The parts of a write request other than float samples: histograms, exemplars and metadata.
struct DecodedMessages: Sendable {
    private(set) var histograms: [DecodedHistogram] = []
    /// The approximate number of bytes of the histograms.
    private(set) var histogramSize = 0
    var exemplars: [DecodedExemplar] = []
    /// Exemplars received, including those beyond the limit.
    var exemplarCount = 0
    var metadata: [Result<MetricMetadata, MetadataFault>] = []
    /// Metadata entries received, including those beyond the limit.
    var metadataCount = 0
    var droppedMetadataCount = 0
    var forbidsMixedSeries = false
    var unreadable: UnreadableSamples?

    /// The allocated capacity in bytes, excluding the memory of individual entries.
    var capacity: Int {
        histograms.capacity * MemoryLayout<DecodedHistogram>.stride
            + exemplars.capacity * MemoryLayout<DecodedExemplar>.stride
            + metadata.capacity * MemoryLayout<Result<MetricMetadata, MetadataFault>>.stride
    }

    /// The approximate memory use of the entries, in bytes.
    var size: Int {
        histogramSize + (exemplars.count + metadata.count) * 200
    }

    /// - Throws: If the histograms so far exceed their limit.
    func check(_ limits: WriteRequestLimits) throws(WriteRequestError) {
        guard histogramSize > limits.maximumHistogramSize else { return }
        throw .tooLarge(
            "the native histograms need more than \(limits.maximumHistogramSize) bytes of memory "
                + "(process.memory); send fewer in each request"
        )
    }

    mutating func append(_ decoded: DecodedHistogram) {
        histograms.append(decoded)
        histogramSize += 300 + 12 * ((try? decoded.content.get())?.elementCount ?? 0)
    }

    mutating func append(_ samples: HistogramColumns, areObserved: Bool) {
        for (index, timestamp) in samples.timestamps.enumerated() {
            let start = samples.startTimestamps.isEmpty ? 0 : samples.startTimestamps[index]
            append(samples.values[index], at: timestamp, start: start, isObserved: areObserved)
        }
    }

    mutating func append(
        _ histogram: Histogram,
        at timestamp: Int64,
        start: Int64,
        isObserved: Bool
    ) {
        append(
            DecodedHistogram(
                timestamp: timestamp,
                startTimestamp: DecodedWriteRequest.start(start, at: timestamp),
                content: Result { () throws(HistogramFault) in
                    try histogram.check(isObserved: isObserved)
                    return histogram
                }
            )
        )
    }
}

/// The samples of a request that its format could not read.
package struct UnreadableSamples: Sendable, Equatable {
    package let count: Int
    package let firstReason: String
}

/// A native histogram of a request.
public struct DecodedHistogram: Sendable {
    /// Milliseconds since the Unix epoch.
    public var timestamp: Int64
    /// The start timestamp in milliseconds; it is never later than ``timestamp``, and is 0 if unknown.
    public var startTimestamp: Int64
    /// The histogram, which satisfies ``Histogram/isStorable``, or the reason why it cannot be stored.
    public var content: Result<Histogram, HistogramFault>
}

/// An exemplar of a request.
public struct DecodedExemplar: Sendable {
    /// The row of its series.
    public var row: Int
    /// The exemplar, which satisfies ``Exemplar/isStorable``, or the reason why it cannot be stored.
    public var content: Result<Exemplar, ExemplarFault>
}

extension DecodedMessages {
    /// Decodes the histograms, exemplars and metadata that a scanner has located.
    ///
    /// Decoding stops silently at the limit on histogram memory, so call ``check(_:)`` afterwards.
    ///
    /// - Throws: ``WireError`` if a histogram is not a valid message, because skipping it would lose a sample.
    init(
        _ request: borrowing DecodedWriteRequest,
        in body: UnsafeRawBufferPointer,
        limits: WriteRequestLimits
    ) throws(WireError) {
        exemplarCount = request.exemplarCount
        metadataCount = request.metadataCount
        droppedMetadataCount = request.metadataCount - request.metadataMessages.count
        forbidsMixedSeries = request.version == .two
        for index in request.histogramMessages.indices {
            guard histogramSize <= limits.maximumHistogramSize else { return }
            append(try Self.histogram(index, of: request, in: body))
        }
        for place in request.exemplarMessages {
            let content: Result<Exemplar, ExemplarFault>
            do throws(ExemplarFault) {
                content = .success(try request.exemplar(at: place, in: body))
            } catch {
                content = .failure(error)
            }
            exemplars.append(DecodedExemplar(row: place.row, content: content))
        }
        // Deduplicate the entries, because in remote write 2.0 every series repeats the metadata of its metric. For
        // example, all series of a classic histogram carry the same entry.
        var known: Set<MetricMetadata> = []
        for index in request.metadataMessages.indices {
            do throws(MetadataFault) {
                let entry = try request.metadata(index, in: body)
                guard request.version == .one || known.insert(entry).inserted else { continue }
                metadata.append(.success(entry))
            } catch {
                metadata.append(.failure(error))
            }
        }
    }

    private static func histogram(
        _ index: Int,
        of request: borrowing DecodedWriteRequest,
        in body: UnsafeRawBufferPointer
    ) throws(WireError) -> DecodedHistogram {
        do throws(HistogramMessageError) {
            let (message, start) = try request.histogram(index, in: body)
            return DecodedHistogram(
                timestamp: message.timestamp,
                startTimestamp: start,
                content: .success(message.histogram)
            )
        } catch {
            switch error {
            case .malformed(let error): throw error
            case .refused(let fault, let timestamp):
                return DecodedHistogram(
                    timestamp: timestamp,
                    startTimestamp: 0,
                    content: .failure(fault)
                )
            }
        }
    }
}
