/// A log of everything that happened in a run, and its hash.
///
/// Sendable because only the thread of the simulation uses it; see ``Simulator``.
final class Trace: @unchecked Sendable {
    private let keepsAll: Bool
    private(set) var lines: [String] = []
    /// FNV-1a of all lines, including those that are no longer kept.
    private(set) var hash: UInt64 = 0xcbf2_9ce4_8422_2325

    /// The number of most recent lines that ``tail`` returns, unless the trace keeps all lines.
    private static let keptLines = 80

    init(keepsAll: Bool) { self.keepsAll = keepsAll }

    func note(_ text: String, at microseconds: Int64) {
        let milliseconds = microseconds / 1000
        let fraction = String(milliseconds % 1000)
        let zeros = String(repeating: "0", count: 3 - fraction.count)
        let line = "\(milliseconds / 1000).\(zeros)\(fraction)  \(text)"
        for byte in line.utf8 { hash = (hash ^ UInt64(byte)) &* 0x0000_0100_0000_01b3 }
        lines.append(line)
        if !keepsAll, lines.count >= 2 * Self.keptLines { lines.removeFirst(Self.keptLines) }
    }

    /// The lines that are kept, oldest first.
    var tail: [String] { keepsAll ? lines : Array(lines.suffix(Self.keptLines)) }
}
