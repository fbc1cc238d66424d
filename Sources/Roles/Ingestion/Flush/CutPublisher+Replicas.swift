internal import BlockFormat
internal import ClusterInterface
internal import HeadStorage
internal import MetricsModel
internal import Synchronization

extension CutPublisher {
    /// Finds the series whose samples in one window of a cut are already in stored blocks.
    ///
    /// They are found by comparing digests; a block has a digest of each of its series. The result is empty if other
    /// ingesters have stored so many blocks that reading their digests would cost more than storing the series again.
    ///
    /// - Throws: `StoreError`. Blocks whose digests cannot be decoded are ignored.
    func storedSeries(
        _ cut: UInt64,
        window: Int64,
        of tenant: TenantHead
    ) async throws -> Set<Fingerprint> {
        let (end, isBeyond) = window.addingReportingOverflow(settings.blockDuration)
        let range = TimeRange(start: window, end: isBeyond ? .max : end)
        let unconfirmed = tenant.state.withLock { $0.unconfirmedBlocks }
        // Skip blocks in object storage, because a flush must not wait for the bucket. At worst, samples are stored
        // twice.
        var blocks = try await store.blocks(of: tenant.tenant, overlapping: range).filter {
            range.start <= $0.range.start && $0.range.end <= range.end && $0.objectKey == nil
                && !unconfirmed.contains($0.id)
        }
        // Skip blocks that a deletion may still rewrite. The cut's samples may have been sent again after that deletion,
        // and must then stay. Read the deletions after the blocks, so that none is missed.
        if !blocks.isEmpty, let source = deletionSource.withLock({ $0 }) {
            let newest = try await source.newestStored(of: tenant.tenant, overlapping: range)
            blocks.removeAll { $0.deletionsSeen < newest }
        }
        guard !blocks.isEmpty else { return [] }
        let own = try await digests(cut, window: window, before: range.end, of: tenant)
        let most = own.count * Self.digestsPerSeries + Self.digestsPerFlush
        guard blocks.reduce(0, { $0 + $1.seriesCount }) <= most else { return [] }
        var stored: Set<Fingerprint> = []
        for block in blocks where stored.count < own.count {
            for digest in try await digests(of: block) where own[digest.fingerprint] == digest {
                stored.insert(digest.fingerprint)
            }
        }
        return stored
    }

    /// The number of digests that a flush may read from existing blocks, per series that it has to store.
    ///
    /// A digest has 32 bytes, so reading this number of digests transfers about as many bytes as storing one series
    /// again.
    private static let digestsPerSeries = 16
    /// The number of digests that may be read in addition to the per-series allowance.
    private static let digestsPerFlush = 1 << 18

    private func digests(
        _ cut: UInt64,
        window: Int64,
        before end: Int64,
        of tenant: TenantHead
    ) async throws -> [Fingerprint: SeriesDigest] {
        try await workers.run { [settings] in
            var digests: [Fingerprint: SeriesDigest] = [:]
            var samples = SampleColumns()
            let pending = tenant.state.withReadLock { $0.exemplars.pending(before: end) }
            // A replica's block may lack exemplars of a series; such a series is stored again.
            var series = WindowSeries(
                cut: cut,
                window: window,
                of: tenant,
                sliceSize: settings.maximumSeriesSize
            ) {
                pending.exemplars[$0] != nil
            }
            while var one = series.next() {
                one.takeSamples(upTo: settings.maximumSeriesSize, into: &samples)
                // A series that is too large for one block is split, so no stored digest can match it.
                guard one.chunks.isEmpty, !one.isPart else { continue }
                digests[one.fingerprint] = SeriesDigest(
                    fingerprint: one.fingerprint,
                    samples: samples
                )
            }
            return digests
        }
    }

    /// The digests of a stored block; empty if they cannot be decoded.
    private func digests(of block: BlockRecord) async throws -> [SeriesDigest] {
        let header = try await store.read(block, ranges: [block.directory])
        guard let directory = try? BlockDirectory(decoding: header.first ?? []) else { return [] }
        let pages = try await store.read(block, ranges: directory.digestRanges)
        return (try? directory.digests(in: pages)) ?? []
    }
}
