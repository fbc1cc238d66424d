internal import BlockFormat
package import ClusterInterface
internal import MetricsModel

/// Verifies several blocks of a store at the same time.
package struct BlockVerifier: Sendable {
    /// The progress of a verification.
    package struct Progress: Sendable, Equatable {
        package var blockCount: Int
        package var verifiedBlocks = 0
        /// The total size in bytes of all blocks to verify.
        package var size: Int
        package var verifiedSize = 0

        /// The verified fraction, from 0 to 1.
        package var share: Double { size == 0 ? 1 : min(1, Double(verifiedSize) / Double(size)) }
    }

    /// The result for all blocks.
    package struct Report: Sendable, Equatable {
        package var verified = 0
        package var damaged = 0
        /// The number of blocks that compaction or retention removed while they were being read.
        package var gone = 0
    }

    /// An event that the verifier reports while it works.
    package enum Event: Sendable {
        case progress(Progress)
        /// Damage in a block, with one line of text for each damaged part.
        case damage([String])
    }

    private let store: any BlockStore
    private let concurrency: Int

    /// - Parameter concurrency: The maximum number of blocks read at once; each needs a few MiB of memory.
    package init(store: any BlockStore, concurrency: Int) {
        self.store = store
        self.concurrency = max(1, concurrency)
    }

    /// - Parameter tell: Called with each event, in order.
    /// - Throws: An error if the store does not answer.
    package func verify(
        _ blocks: [BlockRecord],
        tell: (Event) -> Void
    ) async throws -> Report {
        var progress = Progress(blockCount: blocks.count, size: blocks.reduce(0) { $0 + $1.size })
        var report = Report()
        tell(.progress(progress))
        try await withThrowingTaskGroup(of: Step.self) { group in
            var waiting = blocks[...]
            func begin() {
                guard let block = waiting.popFirst() else { return }
                group.addTask { try await Self.begin(block, store) }
            }
            for _ in 0..<concurrency { begin() }
            while let step = try await group.next() {
                progress.verifiedSize += step.size
                guard step.isDone else {
                    group.addTask { try await Self.advance(step, store) }
                    tell(.progress(progress))
                    continue
                }
                progress.verifiedBlocks += 1
                let damage = step.verification.damage
                if damage.isEmpty {
                    report.verified += 1
                } else if try await isGone(step.block) {
                    report.gone += 1
                } else {
                    report.verified += 1
                    report.damaged += 1
                    tell(.damage(Self.lines(step)))
                }
                tell(.progress(progress))
                begin()
            }
        }
        return report
    }

    /// Whether compaction or retention removed the block meanwhile; its bytes may then be missing.
    private func isGone(_ block: BlockRecord) async throws -> Bool {
        try await store.blocks(of: block.tenant, overlapping: block.range)
            .allSatisfy { $0.id != block.id }
    }

    /// The state of one block's verification, which proceeds in steps.
    private struct Step: Sendable {
        let block: BlockRecord
        var verification: BlockVerification
        /// The number of bytes that the last step checked.
        var size = 0

        var isDone: Bool { verification.need.isEmpty }
    }

    private static func begin(_ block: BlockRecord, _ store: any BlockStore) async throws -> Step {
        let facts = BlockVerification.Facts(
            seriesCount: block.seriesCount,
            sampleCount: block.sampleCount,
            size: block.size,
            directory: block.directory,
            range: block.range
        )
        let verification = BlockVerification(facts: facts, seed: TenantSeed(block.tenant))
        return try await advance(Step(block: block, verification: verification), store)
    }

    private static func advance(_ step: Step, _ store: any BlockStore) async throws -> Step {
        var next = step
        let before = next.verification.checkedSize
        next.verification.supply(try await read(next.verification.need, of: step.block, store))
        // When the verification ends, count the whole block as done, including any parts that could not be checked.
        let end = next.isDone ? step.block.size : next.verification.checkedSize
        next.size = max(0, end - before)
        return next
    }

    /// Reads all ranges with one call; if that fails, reads them one by one to get those that are readable.
    private static func read(
        _ ranges: [Range<Int>],
        of block: BlockRecord,
        _ store: any BlockStore
    ) async throws -> [BlockVerification.Supply] {
        do {
            let bytes = try await store.read(block, ranges: ranges)
            if bytes.count == ranges.count { return bytes.map { .bytes($0) } }
        } catch {
            guard isOfBytes(error) else { throw error }
        }
        var supplies: [BlockVerification.Supply] = []
        for range in ranges {
            do {
                let bytes = try await store.read(block, ranges: [range])
                supplies.append(
                    bytes.first.map { .bytes($0) } ?? .missing("the store has no bytes")
                )
            } catch {
                guard isOfBytes(error) else { throw error }
                supplies.append(.missing("\(error)"))
            }
        }
        return supplies
    }

    private static func isOfBytes(_ error: any Error) -> Bool {
        (error as? StoreError)?.isOfBytes ?? ((error as? ObjectStoreError)?.kind == .missing)
    }

    private static func lines(_ step: Step) -> [String] {
        let name = "block \(step.block.id) of tenant \(step.block.tenant.name)"
        var lines = step.verification.damage.map { "\(name): \($0)" }
        let unlisted = step.verification.damageCount - step.verification.damage.count
        if unlisted > 0 { lines.append("\(name): \(unlisted) more") }
        return lines
    }
}

extension StoreError {
    /// Whether the error means that the stored bytes are missing or corrupt, rather than that the store has failed.
    fileprivate var isOfBytes: Bool {
        switch self {
        case .missing, .corrupt: true
        case .unavailable, .fenced, .leaseLost, .notLive, .deleted, .schemaMismatch: false
        }
    }
}
