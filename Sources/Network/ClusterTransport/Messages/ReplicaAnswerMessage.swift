internal import ClusterInterface
internal import MetricsModel

/// A message of the response to the method `Read`.
enum ReplicaAnswerMessage: WireMessage, Equatable {
    case piece(ReplicaPiece)
    /// The last message, with the number of pieces that were sent before it.
    case end(ReplicaReadEnd, pieceCount: UInt64)

    static let kind: UInt8 = 16

    private static let ends: [ReplicaReadEnd] = [
        .complete(hasFlushedLately: false), .complete(hasFlushedLately: true), .unsupported,
    ]

    var bodySize: Int {
        switch self {
        case .end: 1 + 1 + 8
        case .piece(.progress): 1 + 4 + 4
        case .piece(.series(let digests, let series)):
            1 + 4 + 24 * digests.checksums.count + series.encodedSize
        case .piece(.newest(let newest)):
            1 + ListMessage(newest.labels).bodySize + 4 + 28 * newest.groups.count
        case .piece(.texts(let texts)): 1 + ListMessage(texts).bodySize
        }
    }

    func write(into writer: inout RPCWriter) {
        switch self {
        case .end(let end, let pieceCount):
            writer.integer(UInt8(0))
            writer.integer(UInt8(Self.ends.prefix { $0 != end }.count))
            writer.integer(pieceCount)
        case .piece(.series(let digests, let series)):
            writer.integer(UInt8(1))
            writer.integer(UInt32(digests.checksums.count))
            writer.fingerprints(digests.fingerprints)
            writer.column(digests.checksums)
            series.write(into: &writer)
        case .piece(.newest(let newest)):
            writer.integer(UInt8(2))
            ListMessage(newest.labels).write(into: &writer)
            writer.integer(UInt32(newest.groups.count))
            writer.fingerprints(newest.fingerprints)
            writer.column(newest.times)
            writer.column(newest.groups)
        case .piece(.texts(let texts)):
            writer.integer(UInt8(3))
            ListMessage(texts).write(into: &writer)
        case .piece(.progress(let done, let total)):
            writer.integer(UInt8(4))
            writer.integer(UInt32(clamping: done))
            writer.integer(UInt32(clamping: total))
        }
    }

    init(from reader: inout RPCReader) throws(RPCMessageError) {
        switch try reader.integer(UInt8.self) {
        case 0:
            let code = Int(try reader.integer(UInt8.self))
            guard code < Self.ends.count else { throw .invalidField("end", found: UInt64(code)) }
            self = .end(Self.ends[code], pieceCount: try reader.integer())
        case 1:
            let count = try reader.count(itemsOfAtLeast: 24)
            let digests = SeriesDigests(
                fingerprints: try reader.fingerprints(count),
                checksums: try reader.column(count)
            )
            self = .piece(.series(digests, try PackedSeries(from: &reader)))
        case 2: self = .piece(.newest(try Self.newestSamples(from: &reader)))
        case 3: self = .piece(.texts(try ListMessage<String>(from: &reader).items))
        case 4:
            let done = Int(try reader.integer(UInt32.self))
            self = .piece(.progress(done, of: Int(try reader.integer(UInt32.self))))
        case let form: throw .invalidField("form", found: UInt64(form))
        }
    }

    private static func newestSamples(
        from reader: inout RPCReader
    ) throws(RPCMessageError) -> NewestSamples {
        var newest = NewestSamples()
        newest.labels = try ListMessage<Labels>(from: &reader).items
        let count = try reader.count(itemsOfAtLeast: 28)
        newest.fingerprints = try reader.fingerprints(count)
        newest.times = try reader.column(count)
        newest.groups = try reader.column(count)
        for group in newest.groups where group != NewestSamples.stale {
            guard group < newest.labels.count else {
                throw .invalidField("group", found: UInt64(group))
            }
        }
        return newest
    }
}
