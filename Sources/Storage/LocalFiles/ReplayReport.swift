package import ClusterInterface
package import WriteAheadLog

/// The result of reading the existing segments of a log.
package struct ReplayReport: Sendable, Equatable {
    package var segmentCount = 0
    package var recordCount = 0
    /// The total size in bytes of the segment files, each counted from the position at which reading began.
    package var byteCount = 0
    /// The parts of the log that were skipped because they are damaged.
    package var damaged: [LogDamage] = []
    /// Positions at which a write was interrupted.
    ///
    /// The data after such a position is not known to have been synced.
    package var tornTails: [LogPosition] = []
    /// Positions at which the disk could not be read.
    ///
    /// The records there are listed as damaged.
    package var unreadable: [LogPosition] = []
    /// Numbers of segments that should exist but do not.
    package var missing: [Range<UInt64>] = []

    /// Whether acknowledged samples may have been skipped.
    package var isDamaged: Bool { !damaged.isEmpty || !unreadable.isEmpty || !missing.isEmpty }

    package init() {}

    /// The report of one segment.
    package init(
        _ found: SegmentReport,
        segment: UInt64,
        size: Int,
        _ unreadable: [(offset: Int, code: Int32)]
    ) {
        segmentCount = 1
        recordCount = found.recordCount
        byteCount = size
        damaged = found.damaged.map { LogDamage(segment: segment, damage: $0) }
        tornTails = found.tornTail.map { [LogPosition(segment: segment, offset: $0)] } ?? []
        self.unreadable = unreadable.map { LogPosition(segment: segment, offset: $0.offset) }
    }

    /// Merges the report for other segments into this one.
    package mutating func add(_ other: ReplayReport) {
        segmentCount += other.segmentCount
        recordCount += other.recordCount
        byteCount += other.byteCount
        damaged += other.damaged
        tornTails += other.tornTails
        unreadable += other.unreadable
        missing += other.missing
    }
}

/// A part of a log without readable records.
package struct LogDamage: Sendable, Equatable, CustomStringConvertible {
    package var segment: UInt64
    package var damage: SegmentDamage

    package var description: String {
        "segment \(segment), \(damage.size) bytes at offset \(damage.offset): \(damage.reason)"
    }
}
