internal import ClusterInterface
internal import Ingestion
internal import LocalFiles
internal import MetricsModel

/// The log files of one machine, and how much of each is synced.
///
/// Sendable because only the thread of the simulation uses it; see ``Simulator``.
final class SimulatedDisk: @unchecked Sendable {
    struct Segment {
        var bytes: [UInt8]
        /// Length of the part that survives a power failure.
        var syncedCount: Int
    }

    /// A checkpoint of the log; it is never synced.
    struct Checkpoint {
        /// The segment in which the replay continues.
        let segment: UInt64
        var records: [[UInt8]]
        /// Whether some of its checksums are wrong.
        var isDamaged = false
    }

    var segments: [UInt64: Segment] = [:]
    private(set) var checkpoint: Checkpoint?
    /// The highest segment number ever used on this disk.
    ///
    /// It survives a power failure, because the name of a segment file is synced before the file is used.
    private(set) var newestNumber: UInt64 = 0
    /// Whether writes fail.
    var isFull = false
    /// The contents of the `LogIdentityFile`; nil on a new disk.
    var identity: (id: String, state: LogIdentityFile.State)?
    /// The small files, which are durable at once.
    var texts: [String: String] = [:]
    var trims: [TenantID: TenantTrim] = [:]
    var keptBlocks: [UInt64: NewBlock] = [:]
    var flushNotes = FlushNotes()

    var numbers: [UInt64] { segments.keys.sorted() }

    /// Creates a segment.
    func begin(_ number: UInt64, _ header: [UInt8]) {
        segments[number] = Segment(bytes: header, syncedCount: header.count)
        newestNumber = max(newestNumber, number)
    }

    /// Replaces the checkpoint, if its segment is still there.
    func publish(_ checkpoint: Checkpoint) {
        if segments[checkpoint.segment] != nil { self.checkpoint = checkpoint }
    }

    /// Deletes segments and their checkpoint.
    func remove(_ numbers: some Sequence<UInt64>) {
        for number in numbers {
            segments[number] = nil
            if checkpoint?.segment == number { checkpoint = nil }
        }
    }

    /// Loses unsynced bytes.
    ///
    /// Any part of them may survive, and pages may have been written in any order.
    func losePower(_ chance: inout Chance) {
        if let count = checkpoint?.records.count, chance.happens(500) {
            checkpoint?.records.removeLast(chance.index(below: count + 1))
        }
        var isBroken = false
        for number in numbers {
            guard var segment = segments[number] else { continue }
            // A segment is begun only after the previous one is synced, so none can follow a segment that lost bytes.
            guard !isBroken else {
                segments[number] = nil
                continue
            }
            let unsynced = segment.bytes.count - segment.syncedCount
            guard unsynced > 0 else { continue }
            let kept = chance.index(below: unsynced + 1)
            isBroken = kept < unsynced
            segment.bytes.removeLast(unsynced - kept)
            // Sometimes leave a hole of zeros, because a later page may have reached the disk before an earlier one.
            if kept > 1, chance.happens(300) {
                let hole = segment.syncedCount + chance.index(below: kept)
                for index in hole..<min(hole + 64, segment.bytes.count) { segment.bytes[index] = 0 }
            }
            segment.syncedCount = segment.bytes.count
            segments[number] = segment
        }
    }

    /// Changes bytes that were synced.
    ///
    /// - Returns: Number of bytes that were changed.
    func corrupt(_ chance: inout Chance) -> Int {
        var count = 0
        if checkpoint != nil, chance.happens(700) { checkpoint?.isDamaged = true }
        for number in numbers where chance.happens(700) {
            guard var segment = segments[number] else { continue }
            for _ in 0...chance.index(below: 4) {
                let index = chance.index(below: segment.bytes.count)
                // Sometimes damage 512 bytes, as a bad sector does, which destroys several records at once.
                let end = min(index + (chance.happens(300) ? 512 : 1), segment.bytes.count)
                let change = UInt8(chance.number(in: 1...255))
                for place in index..<end { segment.bytes[place] ^= change }
                count += end - index
            }
            segments[number] = segment
        }
        return count
    }

    /// Takes a snapshot, and returns what restores it.
    func snapshot() -> () -> Void {
        let saved = (
            segments, checkpoint, newestNumber, identity, texts, trims, keptBlocks, flushNotes
        )
        return { [self] in
            (segments, checkpoint, newestNumber, identity, texts, trims, keptBlocks, flushNotes) =
                saved
        }
    }

    /// Replaces the disk by an empty one.
    func replace() {
        remove(numbers)
        (identity, texts, trims, keptBlocks, flushNotes) = (nil, [:], [:], [:], FlushNotes())
    }
}
