internal import MetricsModel
internal import OTLP
internal import RemoteWrite
internal import TextFormats

/// Reads an Influx or OTLP file with the decoders for write requests, so that it yields the same series as a push.
struct RequestFileReader: ~Copyable {
    /// The size in bytes at which a batch of Influx lines is decoded.
    private static let batchSize = 256 << 10

    private let spill: SampleSpill
    private let context: ImportContext
    private var decoded = DecodedSeries()

    init(into spill: SampleSpill, for context: ImportContext) {
        self.spill = spill
        self.context = context
    }

    /// Reads a file with one OTLP request per line, as the file exporter of the OpenTelemetry Collector writes it.
    mutating func readOTLP(_ lines: FileLines, options: OTLPOptions) throws {
        try lines.read(for: context) { line, _ in
            guard line.bytes.contains(where: { $0 > 0x20 }) else { return }
            let format = OTLPFormat(encoding: .json, options: options)
            try read(UnsafeRawBufferPointer(line.bytes), as: format, place: "line \(line.number)")
            if let warning = format.counts.warning { context.note(warning) }
        }
    }

    /// Reads a file of Influx points.
    ///
    /// A string field may span several lines, and those lines may look like points. So a point with a string field is
    /// decoded only after its end has been found.
    mutating func readInflux(_ lines: FileLines) throws {
        let limit = TextFileReader.maximumLineSize
        var (batch, first, fullSize): ([UInt8], Int, Int) = ([], 1, Self.batchSize)
        try lines.read(for: context) { line, _ in
            if line.bytes.count > limit {
                guard !line.bytes.contains(UInt8(ascii: "\"")) else {
                    throw FileError.pointTooLong(line: line.number, limit: limit)
                }
                context.fail("line \(line.number) has more than \(limit) bytes")
            } else if !line.hasEnd {
                context.fail(
                    "line \(line.number) may be cut off in its timestamp; if it is whole, add a line end"
                )
            } else {
                // An InfluxDB 1 export begins with `CREATE DATABASE` statements, which are turned into comments here.
                // Dropping these lines would be unsafe: a line with this prefix may instead belong to a multi-line
                // string field, and contain the closing quote of that string.
                if line.bytes.starts(with: "CREATE DATABASE ".utf8) {
                    batch.append(UInt8(ascii: "#"))
                }
                batch += line.bytes
            }
            batch.append(0x0a)
            guard batch.count >= fullSize else { return }
            try readWholePoints(of: &batch, from: &first)
            guard batch.count <= limit else {
                throw FileError.pointTooLong(line: first, limit: limit)
            }
            fullSize = batch.count + Self.batchSize
        }
        try readWholePoints(of: &batch, from: &first)
        guard !batch.isEmpty else { return }
        context.fail(
            "line \(first) and all later lines are left out, because a string does not end"
        )
    }

    /// Decodes and removes the points of `batch`, except a last point whose string field is still open.
    ///
    /// - Parameter first: The line number in the file at which `batch` begins. The call advances it past the removed
    ///   lines.
    private mutating func readWholePoints(of batch: inout [UInt8], from first: inout Int) throws {
        let end = batch.withUnsafeBufferPointer(InfluxFormat.startOfOpenPoint(in:)) ?? batch.count
        try readInflux(batch[..<end], from: first)
        first += batch[..<end].count { $0 == 0x0a }
        batch.removeFirst(end)
    }

    private mutating func readInflux(_ batch: ArraySlice<UInt8>, from first: Int) throws {
        let format = InfluxFormat(precision: nil, now: nil, firstLine: first)
        try batch.withUnsafeBytes { try read($0, as: format, place: "the part from line \(first)") }
        if format.skippedStrings != nil { context.note("string fields are left out") }
    }

    private mutating func read(
        _ bytes: UnsafeRawBufferPointer,
        as format: some WriteFormat,
        place: String
    ) throws {
        do throws(WriteRequestError) {
            try BodyReader(format, .unnamed).read(
                bytes,
                limits: WriteRequestLimits(),
                into: &decoded
            )
        } catch {
            switch error {
            case .malformed(let text), .tooLarge(let text):
                return context.fail("\(place) is left out: \(text)")
            }
        }
        if let unreadable = decoded.unreadable {
            context.fail(
                "\(place) has unreadable samples (\(unreadable.count)): \(unreadable.firstReason)"
            )
        }
        for entry in decoded.metadata {
            if let entry = valid(entry, place) { context.add(entry) }
        }
        try spillRows(place)
    }

    private func spillRows(_ place: String) throws {
        var (histograms, exemplars) = (decoded.histograms[...], decoded.exemplars[...])
        let (starts, spill) = (decoded.startTimestamps, spill)
        for row in decoded.rows.indices {
            let series = try decoded.withKey(ofRow: row) { key in
                Result { try spill.series(key: key.assumingMemoryBound(to: UInt8.self)) }
            }.get()
            for index in decoded.sampleRange(ofRow: row) {
                try spill.append(
                    to: series,
                    timestamp: decoded.timestamps[index],
                    value: decoded.values[index],
                    start: starts.isEmpty ? 0 : starts[index]
                )
            }
            for _ in 0..<decoded.rows[row].histogramCount {
                let sample = histograms.removeFirst()
                guard let histogram = valid(sample.content, place) else { continue }
                try spill.append(
                    to: series,
                    timestamp: sample.timestamp,
                    histogram: histogram,
                    start: sample.startTimestamp
                )
            }
            while exemplars.first?.row == row {
                guard let exemplar = valid(exemplars.removeFirst().content, place) else { continue }
                try spill.append(to: series, exemplar: exemplar)
            }
        }
    }

    private func valid<Value>(_ result: Result<Value, some Error>, _ place: String) -> Value? {
        if case .failure(let fault) = result { context.fail("\(place): \(fault)") }
        return try? result.get()
    }
}
