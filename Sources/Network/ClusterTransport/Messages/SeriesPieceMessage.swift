internal import ClusterInterface
internal import MetricsModel

/// One piece of a response that lists series, sorted by fingerprint.
struct SeriesPieceMessage: WireMessage, Equatable {
    static let kind: UInt8 = 11

    var series: PackedSeries
    /// Whether this is the last piece; if a stream ends without it, the response is incomplete.
    var isLast: Bool
    /// The number of `PackedSeries` items in this piece and all pieces before it.
    var total: UInt64

    init(_ series: PackedSeries, isLast: Bool, total: UInt64) {
        self.series = series
        self.isLast = isLast
        self.total = total
    }

    var bodySize: Int { 1 + 8 + series.encodedSize }

    func write(into writer: inout RPCWriter) {
        writer.integer(UInt8(isLast ? 1 : 0))
        writer.integer(total)
        series.write(into: &writer)
    }

    init(from reader: inout RPCReader) throws(RPCMessageError) {
        let last = try reader.integer(UInt8.self)
        guard last <= 1 else { throw .invalidField("last", found: UInt64(last)) }
        isLast = last == 1
        total = try reader.integer(UInt64.self)
        series = try PackedSeries(from: &reader)
    }
}

extension PackedSeries {
    var encodedSize: Int { 4 + 4 + count * 20 + bytes.count }

    func write(into writer: inout RPCWriter) {
        writer.integer(UInt32(count))
        writer.integer(UInt32(bytes.count))
        writer.fingerprints(fingerprints)
        writer.column(ends)
        writer.column(bytes)
    }

    init(from reader: inout RPCReader) throws(RPCMessageError) {
        let count = try reader.count(itemsOfAtLeast: 20 + PackedSeries.leastItemSize)
        let size = Int(try reader.integer(UInt32.self))
        let fingerprints = try reader.fingerprints(count)
        let ends: [UInt32] = try reader.column(count)
        let bytes = try reader.bytes(size)
        do throws(PackedSeriesError) {
            self = try PackedSeries(fingerprints: fingerprints, ends: ends, bytes: bytes)
        } catch {
            throw .invalidSeries(error)
        }
    }
}

/// Checks that no piece of a response is missing.
struct SeriesPieceCount {
    private var total: UInt64 = 0
    private(set) var isComplete = false

    /// Checks the next piece.
    ///
    /// - Throws: If a piece is missing before it, or if the last piece has come already.
    mutating func take(_ piece: SeriesPieceMessage) throws(RPCMessageError) {
        guard !isComplete else { throw .invalidField("last", found: 1) }
        let (sum, overflow) = total.addingReportingOverflow(UInt64(piece.series.count))
        guard !overflow, sum == piece.total else {
            throw .invalidField("total", found: piece.total)
        }
        total = sum
        isComplete = piece.isLast
    }
}
