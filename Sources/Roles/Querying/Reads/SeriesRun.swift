internal import ChunkCoding
internal import ClusterInterface
internal import MetricsModel

/// A run of the external sort: series in the order of their labels, in pieces that are in memory or in a file.
struct SeriesRun: Sendable {
    private enum Piece: Sendable {
        case loaded(PackedSeries)
        case stored(any ScratchFile, Range<Int>)
    }

    /// The size at which a piece ends; a reader holds one piece of its run in memory.
    static let pieceSize = 16 << 10

    private var pieces: [Piece] = []

    /// Writes a run.
    struct Writer {
        private var run = SeriesRun()
        private var packer = SeriesPacker(pieceSize: SeriesRun.pieceSize)
        private let file: (any ScratchFile)?

        /// - Parameter file: nil to keep the run in memory.
        init(to file: (any ScratchFile)?) { self.file = file }

        /// Adds a series, which must not sort before the previous series.
        mutating func add(_ series: SelectedSeries) throws {
            for piece in packer.add(.none, series) { try add(piece) }
        }

        mutating func finish() throws -> SeriesRun {
            if let piece = packer.finish() { try add(piece) }
            return run
        }

        private mutating func add(_ piece: PackedSeries) throws {
            guard let file else { return run.pieces.append(.loaded(piece)) }
            run.pieces.append(.stored(file, try file.append(piece.stored)))
        }
    }

    /// Reads a run from its beginning.
    struct Reader {
        private var left: ArraySlice<Piece>
        private var piece = PackedSeries()
        private var index = 0
        /// The labels of the current series; nil at the end.
        private(set) var labels: Labels?

        init(_ run: SeriesRun) throws {
            left = run.pieces[...]
            try load()
        }

        /// The chunks of the current series; the next series of the run may have the same labels.
        func chunks() throws -> [EncodedChunk] { try piece.encodedChunks(at: index) }

        mutating func advance() throws {
            index += 1
            try load()
        }

        private mutating func load() throws {
            while index == piece.count {
                guard let next = left.popFirst() else {
                    labels = nil
                    return
                }
                index = 0
                switch next {
                case .loaded(let loaded): piece = loaded
                case .stored(let file, let range):
                    piece = try PackedSeries(stored: try file.read(range))
                }
            }
            labels = piece.labels(at: index)
        }
    }
}

extension Fingerprint {
    /// The placeholder that the sort uses in place of real fingerprints, which it does not need because it compares
    /// only labels.
    static let none = Fingerprint(high: 0, low: 0)
}

extension PackedSeries {
    /// Returns copies of the chunks of the series at `index`.
    func encodedChunks(at index: Int) throws(PackedSeriesError) -> [EncodedChunk] {
        var found: [EncodedChunk] = []
        var cursor = try chunks(at: index)
        while let chunk = try next(&cursor) { found.append(encoded(chunk)) }
        return found
    }

    /// The piece as it is written to a file: the item count and the items' end offsets in native byte order, followed
    /// by the items.
    fileprivate var stored: [UInt8] {
        var stored: [UInt8] = []
        stored.reserveCapacity(4 * (1 + ends.count) + bytes.count)
        withUnsafeBytes(of: UInt32(ends.count)) { stored += $0 }
        ends.withUnsafeBytes { stored += $0 }
        stored += bytes
        return stored
    }

    fileprivate init(stored: [UInt8]) throws(PackedSeriesError) {
        let ends = stored.withUnsafeBytes { bytes in
            let count = Int(bytes.loadUnaligned(as: UInt32.self))
            return (1...count).map {
                bytes.loadUnaligned(fromByteOffset: 4 * $0, as: UInt32.self)
            }
        }
        try self.init(
            fingerprints: [Fingerprint](repeating: .none, count: ends.count),
            ends: ends,
            bytes: Array(stored[(4 * (1 + ends.count))...])
        )
    }
}
