internal import MetricsModel
internal import PrometheusBlocks

/// The blocks and the WAL in one folder, by tenant and day.
///
/// The server may still be running. The WAL is read before the blocks are listed, so that samples that move into a
/// block meanwhile are not missed. A block that disappears is replaced by the blocks into which it was compacted.
final class DataFolder {
    private struct Key: Hashable {
        let tenant: TenantID?
        let day: Int64
    }

    private struct Day {
        var blocks: [(block: SourceBlock, work: Int)] = []
        var log: SourceDay?
    }

    private let path: String
    /// The tenant that the folder is named after; nil if it is not a tenant's folder in a bucket.
    private let tenant: TenantID?
    private var log: PrometheusLog?
    private var content: [Key: Day] = [:]

    /// The approximate size of a chunk in bytes.
    ///
    /// The progress weight of a day (``SourceDay/work``) is measured in bytes for the WAL. This factor converts the
    /// chunk counts of blocks to bytes too.
    private static let workOfChunk = 200
    /// The maximum number of successive compactions to trace when searching for the successors of a vanished block.
    private static let maximumMerges = 4

    /// Reads the log and the indexes.
    ///
    /// - Parameter progress: Called with the completed fraction.
    init(
        path: String,
        tenant: TenantID?,
        context: ImportContext,
        progress: (Double) -> Void
    ) throws {
        self.path = path
        self.tenant = tenant
        var listing = try BlockListing(path: path)
        let logShare = try Folder(path)?.hasLog == true ? 0.8 : 0
        if logShare > 0 {
            log = try PrometheusLog(in: path, from: listing.endOfBlocks, context: context) {
                progress($0 * logShare)
            }
            for day in log?.days ?? [] {
                content[Key(tenant: tenant, day: day.number), default: Day()].log = day
            }
            listing = try BlockListing(path: path)
        }
        listing.report(to: context)
        let blocks = owners(of: listing.raw, context: context)
        var listed = Set(listing.raw.map { ByteString($0.path) })
        for (number, (block, owner)) in blocks.enumerated() {
            progress(logShare + (1 - logShare) * Double(number) / Double(blocks.count))
            try visit(block, visited: &listed, context: context) { block in
                try add(block, of: owner, within: context.range)
            }
        }
    }

    var days: [SourceDay] {
        content.map { key, day in
            let versions = day.blocks.map(\.block.version) + [day.log?.version].compactMap(\.self)
            // The WAL's version is a hash of its samples only, so a new tombstone does not change it. Add the number of
            // tombstones, so that a deletion changes the day's version.
            let deletions = day.log == nil ? [] : ["\(log?.deletionCount ?? 0)"]
            return SourceDay(
                tenant: key.tenant,
                number: key.day,
                work: day.blocks.reduce(day.log?.work ?? 0) { $0 + $1.work },
                version: (versions + deletions).joined(separator: " ")
            )
        }
    }

    func read(
        _ day: SourceDay,
        for context: ImportContext,
        into receive: (SourceSeries) throws -> Void
    ) throws {
        guard let content = content[Key(tenant: day.tenant, day: day.number)] else { return }
        let range = TimeRange(
            start: max(day.range.start, context.range.start),
            end: min(day.range.end, context.range.end)
        )
        let total = Double(max(1, day.work))
        var done = 0.0
        var visited = Set(content.blocks.map { ByteString($0.block.path) })
        for (block, work) in content.blocks {
            try visit(block, visited: &visited, context: context) { block in
                try block.read(
                    within: range,
                    selectors: context.selectors,
                    progress: { context.progress((done + $0 * Double(work)) / total) },
                    into: receive
                )
            }
            done += Double(work)
        }
        if let logDay = content.log { try log?.read(logDay, for: context, into: receive) }
    }

    /// Calls `body` with a block, and reports the error messages that `body` returns.
    ///
    /// If the block could not be read because it has vanished, the blocks into which it was compacted are visited
    /// instead.
    private func visit(
        _ block: SourceBlock,
        visited: inout Set<ByteString>,
        context: ImportContext,
        merges: Int = 0,
        _ body: (SourceBlock) throws -> [String]
    ) throws {
        let faults = try body(block)
        guard !faults.isEmpty, block.isGone else { return faults.forEach(context.fail) }
        let successors = try BlockListing(path: path).successors(of: block)
        guard !successors.isEmpty, merges < Self.maximumMerges else {
            return context.fail("block \(block.meta.id) was removed before it could be read")
        }
        for next in successors where visited.insert(ByteString(next.path)).inserted {
            try visit(next, visited: &visited, context: context, merges: merges + 1, body)
        }
    }

    /// - Returns: An error message if the block is skipped because it cannot be read; otherwise an empty array.
    private func add(
        _ block: SourceBlock,
        of owner: TenantID?,
        within range: TimeRange
    ) throws -> [String] {
        guard range == .all || block.meta.range.overlaps(range) else { return [] }
        do {
            for (day, count) in try block.chunkCounts(within: range) {
                content[Key(tenant: owner, day: day), default: Day()].blocks
                    .append((block, count * Self.workOfChunk))
            }
            return []
        } catch  where !(error is CancellationError) {
            return [SourceBlock.lost(block.path, error)]
        }
    }

    /// Returns the blocks to import, each with its tenant.
    ///
    /// In a bucket, the folder determines the tenant. Elsewhere, a block's labels may name its tenant: `__org_id__` of
    /// Cortex, or `tenant_id` of Thanos.
    ///
    /// If the user names a tenant, all blocks are normally imported into that tenant. But if the labels name several
    /// tenants, the blocks that are labelled with any other tenant are skipped.
    private func owners(
        of blocks: [SourceBlock],
        context: ImportContext
    ) -> [(SourceBlock, TenantID?)] {
        func label(_ name: String, _ block: SourceBlock) -> ByteString? {
            block.meta.thanosLabels.value(of: name).map { ByteString($0) }
        }
        let isMixed =
            Set(blocks.compactMap { label("__org_id__", $0) ?? label("tenant_id", $0) }).count > 1
        guard tenant == nil, context.tenant == nil || isMixed else {
            return blocks.map { ($0, tenant) }
        }
        return blocks.compactMap { block in
            guard let name = label("__org_id__", block) ?? label("tenant_id", block) else {
                return (block, nil)
            }
            if let wanted = context.tenant, ByteString(wanted.name) != name { return nil }
            do {
                return (block, try TenantID(name.string))
            } catch {
                context.fail(SourceBlock.lost(block.path, error))
                return nil
            }
        }
    }
}
