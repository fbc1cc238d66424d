internal import ChunkCoding
public import MetricsModel

/// Packs series into pieces of about ``PackedSeries/pieceSize`` bytes.
public struct SeriesPacker {
    private var piece = PackedSeries()
    private let pieceSize: Int

    public init(pieceSize: Int = PackedSeries.pieceSize) { self.pieceSize = pieceSize }

    /// Adds a series, as several items if it is larger than a piece.
    ///
    /// - Returns: The pieces that are full now; usually none.
    public mutating func add(_ fingerprint: Fingerprint, _ series: SelectedSeries) -> [PackedSeries]
    {
        let size = series.packedSize
        guard size > pieceSize else {
            guard !piece.isEmpty, piece.bytes.count + size > pieceSize else {
                piece.append(fingerprint, series)
                return []
            }
            let full = finish()
            // Reserve room for as many items as the previous piece had, to avoid copying the arrays as they grow.
            piece.reserveCapacity(items: full?.count ?? 0, bytes: pieceSize)
            piece.append(fingerprint, series)
            return full.map { [$0] } ?? []
        }
        var full: [PackedSeries] = []
        for part in series.split(into: pieceSize) {
            if !piece.isEmpty, piece.bytes.count + part.packedSize > pieceSize, let piece = finish()
            {
                full.append(piece)
            }
            piece.append(fingerprint, part)
        }
        return full
    }

    /// The last piece; nil if nothing is left.
    public mutating func finish() -> PackedSeries? {
        guard !piece.isEmpty else { return nil }
        defer { piece = PackedSeries() }
        return piece
    }
}

extension PackedSeries {
    /// The same series in pieces that are not much larger than `2 * size` bytes.
    ///
    /// - Precondition: The items were validated, or were packed in this process.
    public func pieces(ofSize size: Int) throws(PackedSeriesError) -> [PackedSeries] {
        guard bytes.count > 2 * size else { return [self] }
        var packer = SeriesPacker(pieceSize: size)
        var pieces: [PackedSeries] = []
        for index in 0..<count {
            pieces += packer.add(fingerprints[index], try series(at: index))
        }
        return pieces + (packer.finish().map { [$0] } ?? [])
    }

    /// Returns a copy of an item, which must have been validated, or packed in this process.
    package func series(at index: Int) throws(PackedSeriesError) -> SelectedSeries {
        var series = SelectedSeries(labels: labels(at: index), chunks: [])
        var cursor = try chunks(at: index)
        while let chunk = try next(&cursor) { series.chunks.append(encoded(chunk)) }
        return series
    }
}

extension SelectedSeries {
    /// The size of this series as an item of ``PackedSeries``, in bytes.
    public var packedSize: Int {
        chunks.reduce(labels.key.count + PackedSeries.leastItemSize) {
            $0 + PackedSeries.chunkHeaderSize + $1.bytes.count
        }
    }

    /// Splits a series into several with the same labels, of about `size` bytes each.
    public func split(into size: Int) -> [SelectedSeries] {
        var parts: [SelectedSeries] = []
        var part = SelectedSeries(labels: labels, chunks: [])
        var partSize = part.packedSize
        for chunk in chunks {
            let chunkSize = PackedSeries.chunkHeaderSize + chunk.bytes.count
            if !part.chunks.isEmpty, partSize + chunkSize > size {
                parts.append(part)
                part.chunks = []
                partSize = part.packedSize
            }
            part.chunks.append(chunk)
            partSize += chunkSize
        }
        parts.append(part)
        return parts
    }
}
