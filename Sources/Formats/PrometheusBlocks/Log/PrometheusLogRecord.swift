package import MetricsModel

/// The content of one record of Prometheus' log; at most one of the lists has entries.
///
/// Entries name their series by a reference that an earlier record has defined.
package struct PrometheusLogRecord {
    package struct Entry<Value> {
        package var reference: UInt64
        package var timestamp: Int64
        /// The start timestamp; 0 if unknown.
        package var start: Int64 = 0
        package var value: Value
    }

    package private(set) var series: [(reference: UInt64, labels: Labels)] = []
    package private(set) var floats: [Entry<Double>] = []
    package private(set) var histograms: [Entry<Histogram>] = []
    package private(set) var exemplars: [(reference: UInt64, exemplar: Exemplar)] = []
    /// The metadata entries; they have no metric names, because the referenced series supplies the name.
    package private(set) var metadata: [(reference: UInt64, metadata: MetricMetadata)] = []
    package private(set) var deletions: [(reference: UInt64, times: ClosedRange<Int64>)] = []
    /// The record's type byte if it is unknown, as from a newer Prometheus; otherwise nil.
    package private(set) var unknownType: UInt8?
    /// Why an entry was skipped although it is not damaged, for example because its series has a duplicate label.
    ///
    /// Only the first such reason is kept. The value is nil if no entry was skipped.
    package private(set) var refusal: String?
    private var builder = SeriesKeyBuilder()

    /// The maximum number of entries and buckets in a record.
    ///
    /// The limit is needed because one compressed byte can expand to thousands of bytes.
    package static let maximumElementCount = 1 << 23

    private enum Kind: UInt8 {
        case series = 1
        case floats, deletions, exemplars, chunkMarkers, metadata
        case histograms, floatHistograms, customHistograms, customFloatHistograms
        case floatsWithStart, histogramsWithStart, floatHistogramsWithStart

        var hasStarts: Bool { rawValue >= Kind.floatsWithStart.rawValue }
    }

    package init() {}

    /// Replaces the content with that of a decompressed record.
    package mutating func read(_ bytes: UnsafeRawBufferPointer) throws(PrometheusFormatError) {
        removeAll()
        var reader = FieldReader(bytes)
        let type = try reader.byte()
        guard let kind = Kind(rawValue: type) else {
            unknownType = type
            return
        }
        // Ignore chunk markers, because they only record which out-of-order samples Prometheus has also written to
        // `chunks_head`.
        guard kind != .chunkMarkers else { return }
        var times = EntryTimes(hasStarts: kind.hasStarts)
        var elementCount = 0
        while reader.remaining > 0 {
            elementCount += 1 + (try readEntry(kind, from: &reader, times: &times))
            guard elementCount <= Self.maximumElementCount else {
                throw reader.failure("there are more than \(Self.maximumElementCount) elements")
            }
        }
    }

    private mutating func removeAll() {
        series.removeAll(keepingCapacity: true)
        floats.removeAll(keepingCapacity: true)
        histograms.removeAll(keepingCapacity: true)
        exemplars.removeAll(keepingCapacity: true)
        metadata.removeAll(keepingCapacity: true)
        deletions.removeAll(keepingCapacity: true)
        (unknownType, refusal) = (nil, nil)
    }

    /// Reads one entry of the record.
    ///
    /// - Returns: The number of histogram buckets in the entry.
    private mutating func readEntry(
        _ kind: Kind,
        from reader: inout FieldReader,
        times: inout EntryTimes
    ) throws(PrometheusFormatError) -> Int {
        switch kind {
        case .series:
            let reference = try reader.bigEndian(UInt64.self)
            if let labels = try readLabels(from: &reader) { series.append((reference, labels)) }
        case .floats, .floatsWithStart:
            guard try times.read(from: &reader) else { break }
            floats.append(times.entry(try reader.double()))
        case .histograms, .customHistograms, .histogramsWithStart, .floatHistograms,
            .customFloatHistograms, .floatHistogramsWithStart:
            guard try times.read(from: &reader) else { break }
            let hasFloats =
                kind == .floatHistograms || kind == .customFloatHistograms
                || kind == .floatHistogramsWithStart
            let histogram = try reader.histogram(hasFloats: hasFloats)
            histograms.append(times.entry(histogram))
            return histogram.elementCount
        case .exemplars:
            guard try times.read(from: &reader) else { break }
            let value = try reader.double()
            guard let labels = try readLabels(from: &reader) else { break }
            let exemplar = Exemplar(labels: labels, timestamp: times.timestamp, value: value)
            exemplars.append((times.reference, exemplar))
        case .deletions:
            let reference = try reader.bigEndian(UInt64.self)
            let (first, last) = (try reader.signedVarint(), try reader.signedVarint())
            if first <= last { deletions.append((reference, first...last)) }
        case .metadata: metadata.append((try reader.varint(), try Self.readMetadata(from: &reader)))
        case .chunkMarkers: break
        }
        return 0
    }

    /// - Returns: Nil if the labels are refused.
    private mutating func readLabels(
        from reader: inout FieldReader
    ) throws(PrometheusFormatError) -> Labels? {
        builder.begin()
        var reason: String?
        for _ in 0..<(try reader.count(of: "labels")) {
            let (name, value) = (try reader.text(), try reader.text())
            guard reason == nil else { continue }
            do { try builder.add(name: name, value: value, offset: 0) } catch {
                reason = error.reason
            }
        }
        if reason == nil {
            do { return try builder.finish(offset: 0) } catch { reason = error.reason }
        }
        refusal = refusal ?? reason
        return nil
    }

    private static func readMetadata(
        from reader: inout FieldReader
    ) throws(PrometheusFormatError) -> MetricMetadata {
        let kind = MetricMetadata.Kind(rawValue: try reader.byte()) ?? .unknown
        var metadata = MetricMetadata(name: "", kind: kind)
        for _ in 0..<(try reader.count(of: "fields")) {
            let (name, value) = (try reader.text(), try reader.text())
            if name.elementsEqual("HELP".utf8) {
                metadata.help = String(decoding: value, as: UTF8.self)
            } else if name.elementsEqual("UNIT".utf8) {
                metadata.unit = String(decoding: value, as: UTF8.self)
            }
        }
        return metadata
    }
}
