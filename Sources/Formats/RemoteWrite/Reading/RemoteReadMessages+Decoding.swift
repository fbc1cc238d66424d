package import MetricsModel

/// Decoding of other servers' responses; bytes passed to a closure are valid only during that call.
extension RemoteReadMessages {
    /// A chunk as it is in a message.
    package struct ReceivedChunk {
        /// The chunk encoding, as numbered by Prometheus.
        package var encoding: UInt8 = 0
        package var bytes = UnsafeRawBufferPointer(start: nil, count: 0)
    }

    /// A series of a non-streamed response, with its samples in the order received.
    package struct ReceivedSeries {
        package var labels = Labels.empty
        package var timestamps: [Int64] = []
        package var values: [Double] = []
        /// The encoded histograms, which ``HistogramMessage`` reads.
        package var histograms: [UnsafeRawBufferPointer] = []
    }

    /// Reads the series of a `prometheus.ChunkedReadResponse`.
    ///
    /// - Throws: ``ReadAnswerError``, or the error of `take`.
    package static func read(
        frame: [UInt8],
        _ take: (Labels, [ReceivedChunk]) throws -> Void
    ) throws {
        try frame.withUnsafeBytes { frame in
            try parts(of: frame) { field, series in
                guard field == 1 else { return }
                var labels = ReceivedLabels()
                var chunks: [ReceivedChunk] = []
                try parts(of: series) { field, bytes in
                    if field == 1 { try labels.add(bytes) }
                    if field == 2 { chunks.append(try chunk(bytes)) }
                }
                try take(try labels.finish(), chunks)
            }
        }
    }

    /// Reads the series of a compressed `prometheus.ReadResponse` that answers a single query.
    ///
    /// - Parameter limit: The maximum number of bytes after decompression.
    /// - Throws: ``ReadAnswerError``, or the error of `take`.
    package static func read(
        samples body: [UInt8],
        limit: Int,
        _ take: (ReceivedSeries) throws -> Void
    ) throws {
        var message = ReusableBuffer()
        do {
            try body.withUnsafeBytes {
                try SnappyBlock.decompress($0, limit: limit, into: &message)
            }
        } catch SnappyError.tooLarge {
            throw ReadAnswerError.tooLarge(limit: limit)
        } catch let error as SnappyError {
            throw ReadAnswerError.compression(error)
        }
        var count = 0
        try parts(of: message.bytes) { field, result in
            guard field == 1 else { return }
            count += 1
            try parts(of: result) { if $0 == 1 { try take(try series($1)) } }
        }
        _ = consume message
        guard count == 1 else { throw ReadAnswerError.resultCount(count) }
    }

    private static func series(_ bytes: UnsafeRawBufferPointer) throws -> ReceivedSeries {
        var series = ReceivedSeries()
        var labels = ReceivedLabels()
        try parts(of: bytes) { field, bytes in
            if field == 1 { try labels.add(bytes) }
            if field == 4 { series.histograms.append(bytes) }
            guard field == 2 else { return }
            let (timestamp, value) = try sample(bytes)
            series.timestamps.append(timestamp)
            series.values.append(value)
        }
        series.labels = try labels.finish()
        return series
    }

    private static func sample(_ bytes: UnsafeRawBufferPointer) throws -> (Int64, Double) {
        var (timestamp, value) = (Int64(0), 0.0)
        guard var reader = WireReader(bytes) else { return (timestamp, value) }
        do throws(WireError) {
            while !reader.isAtEnd {
                let (field, type) = try reader.tag()
                switch field {
                case 1: value = try reader.double(field, type)
                case 2: timestamp = Int64(bitPattern: try reader.varint(field, type))
                default: try reader.skip(type)
                }
            }
        } catch {
            throw ReadAnswerError.message(error)
        }
        return (timestamp, value)
    }

    private static func chunk(_ bytes: UnsafeRawBufferPointer) throws -> ReceivedChunk {
        var chunk = ReceivedChunk()
        guard var reader = WireReader(bytes) else { return chunk }
        do throws(WireError) {
            while !reader.isAtEnd {
                let (field, type) = try reader.tag()
                switch field {
                case 3: chunk.encoding = UInt8(clamping: try reader.varint(field, type))
                case 4: chunk.bytes = try reader.part(of: bytes, field, type)
                default: try reader.skip(type)
                }
            }
        } catch {
            throw ReadAnswerError.message(error)
        }
        return chunk
    }

    /// Calls `body` with the field number and the content of each length-delimited field.
    fileprivate static func parts(
        of bytes: UnsafeRawBufferPointer,
        _ body: (UInt32, UnsafeRawBufferPointer) throws -> Void
    ) throws {
        guard var reader = WireReader(bytes) else { return }
        while !reader.isAtEnd {
            let found: (field: UInt32, bytes: UnsafeRawBufferPointer)
            do throws(WireError) {
                let (field, type) = try reader.tag()
                guard type == WireReader.WireType.lengthDelimited else {
                    try reader.skip(type)
                    continue
                }
                found = (field, try reader.part(of: bytes, field, type))
            } catch {
                throw ReadAnswerError.message(error)
            }
            try body(found.field, found.bytes)
        }
    }
}

/// The `Label` messages of a series, in any order.
private struct ReceivedLabels {
    private var pairs: [(name: UnsafeBufferPointer<UInt8>, value: UnsafeBufferPointer<UInt8>)] = []

    mutating func add(_ message: UnsafeRawBufferPointer) throws {
        var name = UnsafeBufferPointer<UInt8>(start: nil, count: 0)
        var value = name
        try RemoteReadMessages.parts(of: message) { field, bytes in
            if field == 1 { name = bytes.assumingMemoryBound(to: UInt8.self) }
            if field == 2 { value = bytes.assumingMemoryBound(to: UInt8.self) }
        }
        if !value.isEmpty { pairs.append((name, value)) }
    }

    mutating func finish() throws -> Labels {
        pairs.sort { compareBytes($0.name, $1.name) < 0 }
        var key: [UInt8] = []
        for (name, value) in pairs { SeriesKey.append(name: name, value: value, to: &key) }
        guard let labels = try? Labels(validating: key) else { throw ReadAnswerError.labels }
        return labels
    }
}

extension WireReader {
    /// Reads a length-delimited field as a slice of `bytes`, which must be the buffer of this reader.
    fileprivate mutating func part(
        of bytes: UnsafeRawBufferPointer,
        _ field: UInt32,
        _ type: UInt8
    ) throws(WireError) -> UnsafeRawBufferPointer {
        try expect(WireType.lengthDelimited, found: type, field: field)
        let partEnd = try lengthDelimitedEnd()
        defer { move(to: partEnd) }
        return UnsafeRawBufferPointer(rebasing: bytes[position..<partEnd])
    }
}
