internal import ChunkCoding
public import ClusterInterface
internal import HeadStorage
internal import MetricsModel
internal import Synchronization

/// Alternative calls for reading samples, which return the pages of ``Ingester/read(_:_:)`` in other forms.
extension Ingester {
    public func select(_ request: SelectRequest) async throws -> [SelectedSeries] {
        // Deduplicate by fingerprint, because a series is returned twice if the search had to restart.
        var found: [Fingerprint: SelectedSeries] = [:]
        for page in try await pages(request)?.pages ?? [] {
            for index in 0..<page.count {
                found[page.fingerprints[index]] = try page.series(at: index)
            }
        }
        return found.values.sorted { $0.labels < $1.labels }
    }

    public func pages(_ request: SelectRequest) async throws -> SeriesPages? {
        let pages = Mutex(SeriesPages())
        _ = try await read(ReplicaRead(alone: request)) { piece in
            if case .series(_, let page) = piece { pages.withLock { $0.append(page) } }
        }
        return pages.withLock { $0 }
    }

    public func streamSeries(
        _ request: SelectRequest,
        _ take: @escaping @Sendable (PackedSeries) async throws -> Void
    ) async throws {
        guard let read = try await beginRead(request) else { return }
        // Collect only the fingerprints first. The loop below then reads the samples one slice at a time.
        let found = try await read.collect { head, search, limit in
            head.find(&search, limit: limit).map(\.fingerprint)
        } size: { _ in
            2 * MemoryLayout<Fingerprint>.stride
        }
        let pieceSize = settings.pieceSize
        var slices = PageSlices(read.request, .only(found.sorted()), .whole, pieceSize: pieceSize)
        var packer = SeriesPacker(pieceSize: pieceSize)
        while let pages = try await slices.next(in: read) {
            for page in pages.map(PackedSeries.init) {
                for index in 0..<page.count {
                    let full = packer.add(page.fingerprints[index], try page.series(at: index))
                    for piece in full { try await take(piece) }
                }
            }
        }
        if let piece = packer.finish() { try await take(piece) }
    }
}
