internal import RemoteWrite
internal import Scheduling

/// Reserves memory for the new labels that relabelling builds, and limits their total size.
///
/// The new labels are written to the request's side buffer, which holds label bytes outside the request body. Before
/// they are written, their size is charged to the request's claim in the `MemoryLedger`.
///
/// Once the ledger has refused memory, further labels are measured but not written. So even while memory is short, a
/// request whose labels are too large fails with the permanent error `tooLarge`, and its sender does not retry it for
/// ever.
struct RelabelBudget {
    /// The most bytes that are charged in advance, so that the ledger's lock is not taken for each series.
    private static let largestStep = 64 << 10

    private let scratch: WriteScratch
    private let claim: MemoryClaim
    /// The bytes that each charge takes in advance; a small part of the in-flight limit.
    private let step: Int
    /// The maximum total size in bytes of the labels in the request's side buffer.
    private let maximumSize: Int
    /// The size in bytes up to which the side buffer is charged.
    private var chargedSize: Int
    /// The size in bytes of the labels that were not written for lack of memory.
    private var skippedSize = 0
    /// The ledger's refusal; if there is one, some rows lack their new labels, and the request must not be stored.
    private(set) var shortage: MemoryShortage?

    init(for request: ReceivedRequest, _ settings: DistributorSettings) {
        let receivedSize = request.scratch.series.sideSize
        scratch = request.scratch
        claim = request.reservation
        step = min(Self.largestStep, settings.maximumInFlightBytes / 1024)
        maximumSize = receivedSize + settings.requestLimits.maximumBodySize
        chargedSize = receivedSize
    }

    /// Charges for `size` more bytes in the side buffer, and returns whether they may be written.
    mutating func reserve(_ size: Int) -> Bool {
        charge(upTo: scratch.series.sideSize + size)
        guard shortage != nil else { return true }
        skippedSize += size
        return false
    }

    /// Checks the total size of the labels after a row has been relabelled.
    mutating func checkSize() throws(PushError) {
        guard scratch.series.sideSize + skippedSize <= maximumSize else {
            throw .tooLarge(
                "its labels have more than \(maximumSize) bytes after limits.metricRelabelConfigs"
            )
        }
        // If the row's labels arrived unsorted, their sorted copy is in the side buffer too.
        charge(upTo: scratch.series.sideSize)
    }

    /// Releases the bytes that were charged in advance and not used.
    mutating func releaseUnused() {
        let unused = max(0, chargedSize - scratch.series.sideSize)
        claim.add(-unused)
        chargedSize -= unused
    }

    private mutating func charge(upTo size: Int) {
        guard size > chargedSize, shortage == nil else { return }
        do throws(MemoryShortage) {
            try claim.take(size + step - chargedSize)
            chargedSize = size + step
        } catch {
            shortage = error
        }
    }
}
