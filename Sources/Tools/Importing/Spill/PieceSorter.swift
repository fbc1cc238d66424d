/// Sorts any number of ``SeriesPiece`` values by metric name and labels, as in a block, using bounded memory.
///
/// Data that does not fit is written to a temporary file in sorted runs, which are merged. Pieces of the same series
/// and replica keep their order.
final class PieceSorter {
    private let directory: String
    private let maximumMemory: Int
    private var pieces: [SeriesPiece] = []
    private var memory = 0
    private var file: TemporaryFile?
    private var runs: [Range<Int>] = []
    private var readers: [PieceReader] = []
    /// The next piece of each run, as a binary heap.
    private var heads: [(piece: SeriesPiece, run: Int)] = []
    /// The number of pieces that were added.
    private(set) var count = 0

    private static let writeSize = 1 << 18

    /// - Parameter maximumMemory: The maximum size in bytes of the pieces that are kept in memory.
    init(directory: String, maximumMemory: Int) {
        self.directory = directory
        self.maximumMemory = maximumMemory
    }

    func add(_ piece: SeriesPiece) throws {
        pieces.append(piece)
        count += 1
        memory += piece.memory
        if memory >= maximumMemory { try writeRun() }
    }

    /// Prepares for reading with ``next()``; no pieces may be added afterwards.
    func finish() throws {
        guard let file else {
            pieces = sortedIndexes().reversed().map { pieces[$0] }
            return
        }
        try writeRun()
        let bufferSize = min(Self.writeSize, maximumMemory / runs.count)
        readers = runs.map { PieceReader(file, $0, bufferSize: bufferSize) }
        for run in readers.indices {
            if let piece = try readers[run].next() { heads.append((piece, run)) }
        }
        for index in heads.indices.reversed() { siftDown(index) }
    }

    /// The next piece, after ``finish()``.
    func next() throws -> SeriesPiece? {
        guard let (piece, run) = heads.first else { return pieces.popLast() }
        if let following = try readers[run].next() {
            heads[0].piece = following
        } else {
            heads.swapAt(0, heads.count - 1)
            heads.removeLast()
        }
        siftDown(0)
        return piece
    }

    /// Returns the indexes of the pieces in sorted order; sorting indexes is cheaper than moving pieces.
    private func sortedIndexes() -> [Int] {
        pieces.withUnsafeBufferPointer { pieces in
            pieces.indices.sorted { pieces[$0].order(to: pieces[$1]) < 0 }
        }
    }

    private func writeRun() throws {
        let file = try file ?? TemporaryFile(directory: directory)
        self.file = file
        let start = file.size
        var bytes: [UInt8] = []
        for index in sortedIndexes() {
            pieces[index].append(to: &bytes)
            guard bytes.count >= Self.writeSize else { continue }
            try file.append(bytes)
            bytes.removeAll(keepingCapacity: true)
        }
        try file.append(bytes)
        runs.append(start..<file.size)
        pieces.removeAll(keepingCapacity: true)
        memory = 0
    }

    private func siftDown(_ start: Int) {
        var parent = start
        while 2 * parent + 1 < heads.count {
            var child = 2 * parent + 1
            if child + 1 < heads.count, precedes(child + 1, child) { child += 1 }
            guard precedes(child, parent) else { return }
            heads.swapAt(parent, child)
            parent = child
        }
    }

    private func precedes(_ one: Int, _ other: Int) -> Bool {
        let order = heads[one].piece.order(to: heads[other].piece)
        return order != 0 ? order < 0 : heads[one].run < heads[other].run
    }
}
