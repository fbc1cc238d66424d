internal import MetricsModel

/// Scans the decompressed body of a remote-write 1.0 request (`prometheus.WriteRequest`) in one pass.
///
/// Only samples are copied. For native histograms, exemplars and metadata the position is recorded (see
/// ``HistogramMessage``, ``ExemplarMessage``, ``MetadataMessage``).
///
/// The labels of a series are skipped as one run of bytes. A fingerprint is the hash of a canonical series key, so a
/// run that hashes to the fingerprint of an existing series is known to be canonical. Only the labels of unknown series
/// have to be parsed, with ``DecodedWriteRequest/canonicalise(row:in:maximumLabels:)``.
///
/// If a series has the layout that Prometheus sends (``ScrapedSeries``), the run can even be hashed without finding its
/// field boundaries; see ``WriteRequestLimits/lookupSeed``.
public enum WriteRequestScanner {
    private enum Field {
        static let timeSeries: UInt32 = 1
        static let metadata: UInt32 = 3
        static let labels: UInt32 = 1
        static let samples: UInt32 = 2
        static let exemplars: UInt32 = 3
        static let histograms: UInt32 = 4
        static let value: UInt32 = 1
        static let timestamp: UInt32 = 2
    }

    private static let labelsTag = UInt8(Field.labels << 3) | WireReader.WireType.lengthDelimited
    private static let valueTag = UInt8(Field.value << 3) | WireReader.WireType.fixed64
    private static let timestampTag = UInt8(Field.timestamp << 3) | WireReader.WireType.varint

    /// Scans a body into the columns of `request`.
    ///
    /// Unknown fields are skipped, because newer clients may send them.
    ///
    /// The samples of a series are sorted by time; samples with equal times keep their order.
    ///
    /// - Throws: ``WireError``; the columns are then invalid.
    public static func scan(
        _ body: UnsafeRawBufferPointer,
        limits: WriteRequestLimits,
        into request: inout DecodedWriteRequest
    ) throws(WireError) {
        request.reset(bodySize: body.count, version: .one)
        // Limit the body so that the offsets of rows fit into 32 bits. The offsets address both the body and the side
        // buffer, which holds copied labels and may grow to twice the size of the body.
        guard body.count < DecodedWriteRequest.maximumBodySize else {
            throw WireError(.bodyTooLarge(size: body.count), at: 0)
        }
        guard var reader = WireReader(body) else { return }
        while !reader.isAtEnd {
            if request.appendAssumed(&reader, in: body, limits: limits) { continue }
            let (field, type) = try reader.tag()
            switch field {
            case Field.timeSeries:
                try reader.expect(WireReader.WireType.lengthDelimited, found: type, field: field)
                guard request.rows.count < limits.maximumSeries else {
                    throw WireError(
                        .tooManySeries(limit: limits.maximumSeries),
                        at: reader.position
                    )
                }
                try scanSeries(&reader, in: body, limits: limits, into: &request)
            case Field.metadata:
                try reader.expect(WireReader.WireType.lengthDelimited, found: type, field: field)
                let end = try reader.lengthDelimitedEnd()
                request.noteMetadata(reader.position..<end, limit: limits.maximumMetadata)
                reader.move(to: end)
            default:
                try reader.skip(type)
            }
        }
        if request.hasAssumedLabels, let seed = limits.lookupSeed {
            request.completeFingerprints(seed, in: body)
        }
    }

    @inline(__always)
    private static func scanSeries(
        _ reader: inout WireReader,
        in body: UnsafeRawBufferPointer,
        limits: WriteRequestLimits,
        into request: inout DecodedWriteRequest
    ) throws(WireError) {
        let outerEnd = reader.end
        reader.end = try reader.lengthDelimitedEnd()
        var labels = LabelRun()
        let firstSample = request.timestamps.count
        let firstHistogram = request.histogramMessages.count
        var newest = Int64.min
        var isAscending = true
        while !reader.isAtEnd {
            let start = reader.position
            reader.skipShortFields(tagged: Self.labelsTag)
            if reader.position > start {
                labels.extend(start..<reader.position, of: body, side: &request.sideBuffer)
                continue
            }
            let (field, type) = try reader.tag()
            guard field <= Field.histograms else {
                try reader.skip(type)
                continue
            }
            try reader.expect(WireReader.WireType.lengthDelimited, found: type, field: field)
            let end = try reader.lengthDelimitedEnd()
            switch field {
            case Field.labels:
                reader.move(to: end)
                labels.extend(start..<end, of: body, side: &request.sideBuffer)
            case Field.samples:
                guard request.timestamps.count < limits.maximumSamples else {
                    throw WireError(.tooManySamples(limit: limits.maximumSamples), at: start)
                }
                let (timestamp, value) = try sample(&reader, end: end)
                if timestamp < newest { isAscending = false }
                newest = timestamp
                request.timestamps.append(timestamp)
                request.values.append(value)
            case Field.exemplars:
                request.noteExemplar(reader.position..<end, limit: limits.maximumExemplars)
                reader.move(to: end)
            default:
                guard request.histogramMessages.count < limits.maximumSamples else {
                    throw WireError(.tooManySamples(limit: limits.maximumSamples), at: start)
                }
                request.histogramMessages.append(reader.position..<end)
                reader.move(to: end)
            }
        }
        reader.end = outerEnd
        if !isAscending { request.sortSamples(from: firstSample) }
        let key = labels.range(bodySize: request.bodySize)
        request.rows.append(
            DecodedWriteRequest.Row(
                keyOffset: UInt32(key.lowerBound),
                keySize: UInt32(key.count),
                sampleEnd: UInt32(request.timestamps.count),
                histogramCount: UInt32(request.histogramMessages.count - firstHistogram),
                isNormalised: labels.isInSideBuffer
            )
        )
    }

    /// Reads the fields of a sample.
    ///
    /// Missing fields are 0; if a field appears twice, the last one counts.
    @inline(__always)
    private static func sample(
        _ reader: inout WireReader,
        end: Int
    ) throws(WireError) -> (timestamp: Int64, value: Double) {
        if let (timestamp, bits) = reader.plainSample(
            upTo: end,
            valueTag: valueTag,
            timestampTag: timestampTag
        ) {
            return (Int64(bitPattern: timestamp), Double(bitPattern: bits))
        }
        let outerEnd = reader.end
        reader.end = end
        var timestamp: Int64 = 0
        var bits: UInt64 = 0
        while !reader.isAtEnd {
            let (field, type) = try reader.tag()
            switch field {
            case Field.value:
                try reader.expect(WireReader.WireType.fixed64, found: type, field: field)
                bits = try reader.fixed64()
            case Field.timestamp:
                try reader.expect(WireReader.WireType.varint, found: type, field: field)
                timestamp = Int64(bitPattern: try reader.varint())
            default:
                try reader.skip(type)
            }
        }
        reader.end = outerEnd
        return (timestamp, Double(bitPattern: bits))
    }
}

/// The position of a series' labels.
///
/// The labels are one run of bytes in the body, unless other protobuf fields stand between them.
private struct LabelRun {
    private var run = 0..<0
    private(set) var isInSideBuffer = false

    @inline(__always)
    mutating func extend(
        _ field: Range<Int>,
        of body: UnsafeRawBufferPointer,
        side: inout SideBuffer
    ) {
        if !isInSideBuffer {
            if run.isEmpty {
                run = field
                return
            }
            if run.upperBound == field.lowerBound {
                run = run.lowerBound..<field.upperBound
                return
            }
        }
        copy(field, of: body, side: &side)
    }

    /// Copies the labels to the side buffer, because another field stands between them.
    private mutating func copy(
        _ field: Range<Int>,
        of body: UnsafeRawBufferPointer,
        side: inout SideBuffer
    ) {
        if !isInSideBuffer {
            let start = side.count
            side.append(contentsOf: UnsafeRawBufferPointer(rebasing: body[run]))
            run = start..<side.count
            isInSideBuffer = true
        }
        side.append(contentsOf: UnsafeRawBufferPointer(rebasing: body[field]))
        run = run.lowerBound..<side.count
    }

    /// The byte range of the labels; offsets in the side buffer start at `bodySize`.
    func range(bodySize: Int) -> Range<Int> {
        isInSideBuffer ? run.lowerBound + bodySize..<run.upperBound + bodySize : run
    }
}
