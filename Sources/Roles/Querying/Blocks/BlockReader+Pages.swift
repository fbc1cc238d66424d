internal import BlockFormat
internal import ClusterInterface
internal import MetricsModel
internal import PromQL
internal import Synchronization

/// A block's catalog row and directory.
struct LocatedBlock: Sendable {
    let record: BlockRecord
    let directory: BlockDirectory

    /// Runs `body`, which reads the block's bytes, and adds the name of the block to its errors.
    ///
    /// - Throws: ``QueryError/damaged(_:)`` with the name of the block.
    func naming<Value>(_ body: () throws(BlockFormatError) -> Value) throws(QueryError) -> Value {
        do throws(BlockFormatError) {
            return try body()
        } catch {
            throw .damaged("block \(record.id) of tenant \(record.tenant): \(error)")
        }
    }
}

/// Pages of one block that are needed.
struct PageDemand: Sendable {
    let block: LocatedBlock
    let pages: [NeededPage]

    /// The stored size of the pages, in bytes.
    var size: Int { pages.reduce(0) { $0 + $1.range.count } }
}

extension BlockReader {
    /// The maximum number of stored bytes of one fetch, unless a single block needs more.
    static var fetchSize: Int { 32 << 20 }

    /// Divides blocks into groups that are fetched together, and returns the index range of each group.
    ///
    /// - Parameter sizes: For each block, the number of stored bytes to fetch.
    static func spans(of sizes: [Int]) -> [Range<Int>] {
        var spans: [Range<Int>] = []
        var start = 0
        var size = 0
        for (index, one) in sizes.enumerated() {
            if index > start, size + one > fetchSize {
                spans.append(start..<index)
                start = index
                size = 0
            }
            size += one
        }
        if start < sizes.count { spans.append(start..<sizes.count) }
        return spans
    }

    /// The label pages of a block that have to be read.
    ///
    /// - Parameter needed: Returns the pages to read, given a function that looks up the cached filter of a page. Pass
    ///   ``BlockSelection/neededPages(_:)``, or the equivalent method of ``BlockLabelQuery``.
    func demand(
        in block: LocatedBlock,
        _ needed: ((NeededPage) -> LabelPageFilter?) -> [NeededPage]
    ) -> PageDemand {
        PageDemand(block: block, pages: needed { pages.filter(of: key(block, $0)) })
    }

    private func key(_ block: LocatedBlock, _ page: NeededPage) -> PageCache.Key {
        PageCache.Key(
            tenant: block.record.tenant,
            block: block.record.id,
            offset: page.range.lowerBound
        )
    }

    /// The sum of the series counts of all blocks that overlap the range; nil if there is no such block.
    func seriesCount(_ request: SelectRequest) async throws -> Int? {
        let records = try await store.blocks(of: request.tenant, overlapping: request.range)
        return records.isEmpty ? nil : records.reduce(0) { $0 + $1.seriesCount }
    }

    /// The blocks of the range with their directories, oldest first.
    ///
    /// Directories that are not in the cache are read together.
    func locate(_ request: SelectRequest) async throws -> [LocatedBlock] {
        let records = try await store.blocks(of: request.tenant, overlapping: request.range)
        func key(_ record: BlockRecord) -> DirectoryCache.Key {
            DirectoryCache.Key(tenant: record.tenant, block: record.id)
        }
        var found = records.map { directories[key($0)] }
        let missing = found.indices.filter { found[$0] == nil }
        for span in Self.spans(of: missing.map { records[$0].directory.count }) {
            let wanted = missing[span].map {
                BlockRead(records[$0], ranges: [records[$0].directory])
            }
            let fetched = try await fetch(wanted)
            for (index, bytes) in zip(missing[span], fetched.bytes) {
                let record = records[index]
                do {
                    let directory = try BlockDirectory(decoding: bytes[0])
                    found[index] = directory
                    directories.insert(directory, for: key(record))
                } catch {
                    throw QueryError.damaged(
                        "block \(record.id) of tenant \(record.tenant): \(error)"
                    )
                }
            }
            fetched.keepChecked()
        }
        return zip(records, found).compactMap { record, directory in
            directory.map { LocatedBlock(record: record, directory: $0) }
        }
    }

    /// Checks and decompresses pages of several blocks.
    ///
    /// Pages that are not in the cache are fetched together, and are then processed on all threads.
    func open(_ demands: [PageDemand], _ memory: MemoryAccount) async throws -> [[OpenPage]] {
        var found = demands.map { demand in demand.pages.map { pages[key(demand.block, $0)] } }
        var missing: [(demand: Int, page: Int, bytes: [UInt8])] = []
        var reads: [BlockRead] = []
        for (index, demand) in demands.enumerated() {
            let lacking = demand.pages.indices.filter { found[index][$0] == nil }
            guard !lacking.isEmpty else { continue }
            reads.append(
                BlockRead(demand.block.record, ranges: lacking.map { demand.pages[$0].range })
            )
            missing += lacking.map { (demand: index, page: $0, bytes: [UInt8]()) }
        }
        if !missing.isEmpty {
            // Charge an estimate before reading the pages; their exact size is known only afterwards.
            let expected = missing.reduce(0) {
                let page = demands[$1.demand].pages[$1.page]
                return $0 + page.range.count + page.expectedOpenSize
            }
            try memory.charge(expected)
            defer { memory.release(expected) }
            let fetched = try await fetch(reads)
            for (number, bytes) in fetched.bytes.joined().enumerated() {
                missing[number].bytes = bytes
            }
            let lacking = missing
            let opened = Mutex<[Int: Result<OpenPage, QueryError>]>([:])
            let isCancelled = Atomic(false)
            await withTaskCancellationHandler {
                workers.forEach(lacking.count) { number in
                    if isCancelled.load(ordering: .relaxed) { return }
                    let demand = demands[lacking[number].demand]
                    let result = Result { () throws(QueryError) in
                        try demand.block.naming { () throws(BlockFormatError) in
                            try demand.pages[lacking[number].page].open(
                                lacking[number].bytes,
                                directory: demand.block.directory
                            )
                        }
                    }
                    opened.withLock { $0[number] = result }
                }
            } onCancel: {
                isCancelled.store(true, ordering: .relaxed)
            }
            try Task.checkCancellation()
            for (number, result) in opened.withLock({ $0 }) {
                let page = try result.get()
                let destination = lacking[number]
                let demand = demands[destination.demand]
                found[destination.demand][destination.page] = page
                pages.insert(page, for: key(demand.block, demand.pages[destination.page]))
            }
            fetched.keepChecked()
        }
        let open = found.map { $0.compactMap(\.self) }
        try memory.charge(open.joined().reduce(0) { $0 + $1.size })
        return open
    }

    /// Bytes of blocks that were fetched, and have not been checked for damage yet.
    private struct Fetched {
        let bytes: [[[UInt8]]]
        /// Puts the bytes that came from the store into the local cache.
        ///
        /// It is called only after the bytes were checked, so that damaged bytes are never cached.
        var keepChecked: () -> Void = {}
    }

    /// Fetches stored bytes, from the local cache if it has them.
    private func fetch(_ wanted: [BlockRead]) async throws -> Fetched {
        guard let nearby else { return Fetched(bytes: try await fetchFromStore(wanted)) }
        var found = await nearby.find(wanted)
        var lacking: [BlockRead] = []
        var destinations: [(read: Int, ranges: [Int])] = []
        for (index, one) in wanted.enumerated() {
            let ranges = one.ranges.indices.filter { found[index][$0] == nil }
            guard !ranges.isEmpty else { continue }
            lacking.append(BlockRead(one.block, ranges: ranges.map { one.ranges[$0] }))
            destinations.append((index, ranges))
        }
        guard !lacking.isEmpty else { return Fetched(bytes: found.map { $0.compactMap(\.self) }) }
        let fetched = try await fetchFromStore(lacking)
        for (destination, parts) in zip(destinations, fetched) {
            for (range, bytes) in zip(destination.ranges, parts) {
                found[destination.read][range] = bytes
            }
        }
        return Fetched(bytes: found.map { $0.compactMap(\.self) }) { nearby.keep(lacking, fetched) }
    }

    private func fetchFromStore(_ wanted: [BlockRead]) async throws -> [[[UInt8]]] {
        defer {
            if Task.isCancelled, wanted.contains(where: { $0.block.objectKey != nil }) {
                QueryDeadline.current?.noteBucketWait()
            }
        }
        let answers = try await store.read(wanted)
        guard answers.count == wanted.count,
            zip(answers, wanted).allSatisfy({ $0.count == $1.ranges.count })
        else { throw StoreError.missing("pages of \(wanted.count) blocks") }
        return answers
    }
}

extension LocatedBlock {
    /// Whether all samples of the block are within a range.
    func isInside(_ range: TimeRange) -> Bool {
        range.start <= directory.minTime && directory.maxTime < range.end
    }
}
