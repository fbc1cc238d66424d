internal import ChunkCoding
public import ClusterInterface
internal import HeadStorage
internal import MetricsModel
internal import Telemetry

/// Implements the single call through which queriers read samples.
extension Ingester {
    private typealias Take = @Sendable (ReplicaPiece) async throws -> Void

    public func read(
        _ read: ReplicaRead,
        _ take: @escaping @Sendable (ReplicaPiece) async throws -> Void
    ) async throws -> ReplicaReadEnd {
        let request = read.request
        switch read.content {
        case .samples(.all) where read.isAlone: try await sendAlone(request, take)
        case .samples(let detail): try await send(.whole, detail, request, take)
        case .labelSets(let detail): try await send(.labels, detail, request, take)
        case .labelNames: try await take(.texts(try await labelNames(request)))
        case .labelValues(let name): try await take(.texts(try await labelValues(name, request)))
        case .newestSamples(let labels):
            guard let slices = try await newestSamples(request, by: labels) else {
                return .unsupported
            }
            for slice in slices where !slice.groups.isEmpty { try await take(.newest(slice)) }
        }
        let limit = settings.uptime() - ReplicaRead.flushNoticeTime
        return .complete(hasFlushedLately: heads.flushedAt(of: request.tenant) >= limit)
    }

    private func send(
        _ content: ItemContent,
        _ detail: ReplicaRead.Detail,
        _ request: SelectRequest,
        _ take: Take
    ) async throws {
        guard let read = try await beginRead(request) else { return }
        let content = detail == .digestsOnly ? content.subtracting(.labels) : content
        var slices = PageSlices(read.request, detail, content, pieceSize: settings.pieceSize)
        try await traced("search head") { _ in
            while let pages = try await slices.next(in: read) {
                for page in pages { try await send(page, withSeries: detail != .digestsOnly, take) }
                if detail == .all, let progress = slices.progress { try await take(progress) }
            }
        }
    }

    /// Sends each page of matching series as soon as it is read from the head; a large search runs in several tasks.
    private func sendAlone(_ request: SelectRequest, _ take: @escaping Take) async throws {
        guard let read = try await beginRead(request) else { return }
        @Sendable func send(_ search: SeriesSearch) async throws {
            var slices = PageSlices(
                read.request,
                .all,
                .whole,
                pieceSize: settings.pieceSize,
                search: search
            )
            while let pages = try await slices.next(in: read) {
                for page in pages { try await take(.series(.local, PackedSeries(page))) }
            }
        }
        try await traced("search head") { _ in
            let parts = read.searchParts()
            if parts.count == 1 { return try await send(parts[0]) }
            try await withThrowingDiscardingTaskGroup { group in
                for part in parts { group.addTask { try await send(part) } }
            }
        }
    }

    private func send(_ page: SeriesPage, withSeries: Bool, _ take: Take) async throws {
        var digests = SeriesDigests(fingerprints: page.fingerprints, checksums: page.checksums)
        guard withSeries else { return try await take(.series(digests, PackedSeries())) }
        for piece in try PackedSeries(page).pieces(ofSize: settings.pieceSize) {
            try await take(.series(digests, piece))
            digests = SeriesDigests()
        }
    }

    /// Returns the timestamp of each series' newest sample, and the series' group when grouping by `labels`.
    ///
    /// The result is nil if there are too many `labels`, or if the newest sample of some series may be a histogram.
    private func newestSamples(
        _ request: SelectRequest,
        by labels: [String]
    ) async throws -> [NewestSamples]? {
        guard labels.count <= SeriesGroup.maximumLabelCount else { return nil }
        guard let read = try await beginRead(request) else { return [] }
        let slices = try await read.collect { head, search, limit in
            [head.newestSamples(&search, limit: limit, by: labels)]
        } size: {
            $0.map { ReplicaPiece.newest($0).size } ?? 0
        }
        return slices.contains { $0 == nil } ? nil : slices.compactMap(\.self)
    }
}

extension Head {
    fileprivate func newestSamples(
        _ search: inout SeriesSearch,
        limit: Int,
        by labels: [String]
    ) -> NewestSamples? {
        let names = nameNumbers(labels)
        var newest = NewestSamples()
        var groups: [SeriesGroup.Values] = []
        var numbers: [SeriesGroup.Values: UInt32] = [:]
        // Consecutive series usually belong to the same group.
        var last: (values: SeriesGroup.Values?, number: UInt32) = (nil, NewestSamples.stale)
        let isPlain = visitNewest(&search, limit: limit, by: names) { fingerprint, time, values in
            if let values, values != last.values {
                last = (values, numbers[values] ?? UInt32(groups.count))
                if numbers.updateValue(last.number, forKey: values) == nil { groups.append(values) }
            }
            newest.fingerprints.append(fingerprint)
            newest.times.append(time)
            newest.groups.append(values == nil ? NewestSamples.stale : last.number)
        }
        newest.labels = groups.map { self.labels(of: $0, names) }
        return isPlain ? newest : nil
    }
}
