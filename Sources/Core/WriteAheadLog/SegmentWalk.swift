/// Finds the records of one segment and skips damaged parts.
///
/// The walk reads the segment through a window of bytes. The window must be able to hold the largest record, but need
/// not hold the whole segment.
///
/// Each byte between the header and any trailing zeros either belongs to a record that is exactly as it was written, or
/// is reported as part of a damaged range or of a torn tail.
public struct SegmentWalk: Sendable {
    /// The result of ``next(in:at:)``.
    ///
    /// Positions count from the segment's first byte.
    public enum Step: Equatable, Sendable {
        /// A whole record, inside the window.
        case record(Range<Int>)
        /// The caller must call again with a window that contains this range.
        case needs(Range<Int>)
        case end
    }

    /// The findings so far; complete after ``Step/end``.
    public private(set) var report = SegmentReport()
    private let size: Int
    private let start: Int
    private var offset = 0
    private var frame: RecordFrame?
    private var gap: Gap?

    /// A range of bytes that contains no readable record, and whose end has not been found yet.
    private struct Gap {
        var start: Int
        var reason: SegmentDamage.Reason
        /// Whether all its bytes so far are zeros, like the unused end of a preallocated file.
        var isZero = true
    }

    /// - Parameter size: Size of the segment, including the zeros of a preallocated file.
    public init(size: Int) { self.init(size: size, from: 0) }

    /// Creates a walk that skips the frames before `start`.
    ///
    /// - Parameters:
    ///   - size: Size of the segment, including the zeros of a preallocated file.
    ///   - start: The position of the first frame to look at.
    public init(size: Int, from start: Int) {
        self.size = size
        self.start = max(start, SegmentHeader.size)
    }

    /// Finds the next record.
    ///
    /// - Parameters:
    ///   - window: The available bytes of the segment.
    ///   - base: The position of the window in the segment.
    public mutating func next(in window: UnsafeRawBufferPointer, at base: Int) -> Step {
        guard let frame else { return readHeader(window, at: base) }
        while offset < size {
            guard offset - base < window.count else { return needs(RecordFrame.headerSize) }
            switch frame.find(in: window, at: offset - base, left: size - offset) {
            case .record(let range):
                closeGap()
                offset = base + range.upperBound
                return .record(base + range.lowerBound..<offset)
            case .incomplete(let count):
                return needs(count)
            case .none(let reason):
                skip(reason, in: window, at: base, frame)
            }
        }
        if let gap, !gap.isZero { report.tornTail = gap.start }
        gap = nil
        return .end
    }

    /// Counts a record that was read.
    mutating func noteRecord() { report.recordCount += 1 }

    /// Reports a record whose checksum is correct but which cannot be decoded.
    mutating func noteUndecodable(_ range: Range<Int>, _ error: LogRecordError) {
        let start = range.lowerBound - RecordFrame.headerSize
        report.damaged.append(
            SegmentDamage(
                offset: start,
                size: range.upperBound - start,
                reason: .undecodable(error)
            )
        )
    }

    private mutating func readHeader(_ window: UnsafeRawBufferPointer, at base: Int) -> Step {
        let wanted = min(SegmentHeader.size, size)
        guard base == 0, window.count >= wanted else { return .needs(0..<wanted) }
        do throws(SegmentDamage.Reason) {
            let header = try SegmentHeader(
                reading: UnsafeRawBufferPointer(rebasing: window[..<wanted])
            )
            report.number = header.number
            frame = RecordFrame(salt: header.salt)
            offset = min(start, size)
        } catch {
            report.damaged.append(SegmentDamage(offset: 0, size: size, reason: error))
            offset = size
            return .end
        }
        return next(in: window, at: base)
    }

    /// Advances to the next position in the window where a frame may begin, or to the end of the window.
    private mutating func skip(
        _ reason: SegmentDamage.Reason,
        in window: UnsafeRawBufferPointer,
        at base: Int,
        _ frame: RecordFrame
    ) {
        var gap = gap ?? Gap(start: offset, reason: reason)
        let next = frame.nextCandidate(in: window, from: offset - base + 1) ?? window.count
        gap.isZero = gap.isZero && RecordFrame.isZero(window[(offset - base)..<next])
        self.gap = gap
        offset = base + next
    }

    /// Reports the damaged part that ends where a record was found.
    private mutating func closeGap() {
        guard let gap else { return }
        report.damaged.append(
            SegmentDamage(offset: gap.start, size: offset - gap.start, reason: gap.reason)
        )
        self.gap = nil
    }

    private func needs(_ count: Int) -> Step { .needs(offset..<min(size, offset + count)) }
}
