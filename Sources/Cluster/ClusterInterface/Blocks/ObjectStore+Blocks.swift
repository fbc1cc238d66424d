package import MetricsModel

extension ObjectStore {
    /// The maximum number of in-flight requests for one read.
    private static var maximumRequests: Int { 64 }
    /// The in-flight limit of one read, in bytes; no further request starts while the limit is reached.
    private static var maximumInFlight: Int { 32 << 20 }

    /// Reads byte ranges of blocks that are in this bucket, and returns them in the form of ``BlockStore/read(_:)``.
    ///
    /// - Throws: ``ObjectStoreError``; ``StoreError/missing(_:)`` for a range outside of its block.
    package func read(_ wanted: [BlockRead], for tenant: TenantID?) async throws -> [[[UInt8]]] {
        for one in wanted {
            for range in one.ranges where range.lowerBound < 0 || range.upperBound > one.block.size
            {
                throw StoreError.missing("bytes \(range) of a block of \(one.block.size) bytes")
            }
        }
        let requests = wanted.indices.flatMap { read in
            RangeRequests.plan(wanted[read].ranges).map { (read: read, request: $0) }
        }
        var answers = wanted.map { $0.ranges.map { [UInt8](repeating: 0, count: $0.count) } }
        try await withThrowingTaskGroup(of: (number: Int, bytes: [UInt8]).self) { group in
            var (next, count, size) = (0, 0, 0)
            while true {
                while next < requests.count, count < Self.maximumRequests,
                    size < Self.maximumInFlight
                {
                    let (read, request) = requests[next]
                    group.addTask { [next] in
                        let bytes = try await self.read(
                            request.bytes,
                            of: wanted[read].block,
                            tenant
                        )
                        return (next, bytes)
                    }
                    (next, count, size) = (next + 1, count + 1, size + request.bytes.count)
                }
                guard let (number, bytes) = try await group.next() else { return }
                let (read, request) = requests[number]
                (count, size) = (count - 1, size - request.bytes.count)
                for part in request.parts {
                    let source = part.bytes.lowerBound - request.bytes.lowerBound
                    let target = part.bytes.lowerBound - wanted[read].ranges[part.index].lowerBound
                    answers[read][part.index].replaceSubrange(
                        target..<target + part.bytes.count,
                        with: bytes[source..<source + part.bytes.count]
                    )
                }
            }
        }
        return answers
    }

    private func read(
        _ range: Range<Int>,
        of block: BlockRecord,
        _ tenant: TenantID?
    ) async throws -> [UInt8] {
        guard let key = block.objectKey else { preconditionFailure("\(block) has not moved") }
        do {
            return try await read(key, range: range, for: tenant)
        } catch var error as ObjectStoreError where error.kind == .missing {
            error.cause = "block \(block.id) of tenant \(block.tenant): \(error.cause)"
            throw error
        }
    }
}
