internal import ClusterInterface
internal import MetricsModel
internal import Scheduling
internal import Synchronization

/// The memory that one head is charged in the ledger: its last measured size, plus an estimate of what writes have
/// added since.
final class HeadMemory: Sendable {
    private let claim: MemoryClaim
    /// The estimated bytes that writes have added since the last measurement.
    private let growth = Atomic(0)

    init(of tenant: TenantID, in ledger: MemoryLedger) {
        claim = ledger.claim(of: tenant, for: .samples)
    }

    var isEstimated: Bool { growth.load(ordering: .relaxed) > 0 }

    /// Charges for a batch before it is appended.
    ///
    /// - Returns: Whether the estimate has reached `step`, so that the head should be measured afterwards.
    func charge(_ batch: WriteBatch, step: Int) -> Bool {
        // A batch has series keys only if some of its series may be new.
        let series = batch.keys.isEmpty ? 0 : batch.keys.count + 256 * batch.rowCount
        let size =
            series + 4 * batch.timestamps.count + batch.histograms.memorySize()
            + 256 * batch.exemplars.count + 512 * batch.metadata.count
        return add(size) >= step
    }

    /// Adds to the estimate, and returns the new total.
    @discardableResult
    func add(_ size: Int) -> Int {
        claim.add(size)
        return growth.add(size, ordering: .relaxed).newValue
    }

    func set(_ size: Int) {
        growth.store(0, ordering: .relaxed)
        claim.set(size)
    }
}

extension IngesterError {
    /// The error for a write or read that is refused for lack of memory.
    ///
    /// - Parameter suffix: Text to add to the message, for example to say that only the new series of a write are
    ///   refused.
    init(_ shortage: MemoryShortage, suffix: String = "") {
        let what =
            switch (shortage.use, shortage.refusal) {
            case (nil, _): "bytes of memory would be needed (process.memory)"
            case (_, .share): "bytes in memory for this tenant, " + Self.shareOfMemory
            case (_, .limit), (_, .crowded): "bytes of samples in memory"
            }
        self = .overloaded(what: "\(what)\(suffix) (\(shortage.holdings))", limit: shortage.share)
    }
}
