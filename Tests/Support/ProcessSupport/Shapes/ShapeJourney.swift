import TestSupport
import Testing

/// An end-to-end test that runs the data of each ``ExtremeShape`` through a real server process.
///
/// The test writes the data, and reads it in every way after a kill and replay, after a flush, and after compaction.
/// Then it checks an export and a rule.
package struct ShapeJourney {
    /// The CPU time of the server, in seconds.
    package private(set) var processorTime = 0.0

    private let shapes: [ExtremeShape]
    private let engram: EngramProcess
    /// The server's resident memory in bytes before the first write, not counting memory-mapped files.
    private let idleSize: Int

    /// The bytes allowed for memory that does not grow with the data: stacks, SQLite's cache and compression tables.
    private static let fixedSize = 32 << 20

    @discardableResult
    package init(_ shapes: [ExtremeShape]) throws {
        self.shapes = shapes
        engram = try EngramProcess.measured([
            "--auth-mode", "header", "--limits-late-window", "96h", "--compactor-interval", "24h",
            // Federation returns only samples within the lookback delta of the current time. With a large shape, the
            // test can run for longer than the default of five minutes.
            "--querier-lookback-delta", "1h",
        ])
        idleSize = try engram.peakSize() - engram.fileSize()

        try forEach("at the write") { reader in
            for body in reader.shape.writes { try reader.send(.push(body)) }
        }
        try restart()
        try read("after a replay")
        try engram.flush()
        try restart()
        try read("in flushed blocks")
        try merge()
        try read("in merged blocks")
        try forEach("in an export") { try $0.checkExport() }
        try forEach("in a rule") { try $0.storeRule() }
        try forEach("in a rule") { try $0.checkRule() }
        try account()
    }

    private func read(_ stage: String) throws {
        try forEach(stage) { reader in
            try reader.checkQueries()
            try reader.checkLists()
            try reader.checkCopies()
        }
    }

    private func forEach(_ stage: String, _ body: (ShapeReader) throws -> Void) throws {
        for shape in shapes { try body(ShapeReader(shape: shape, engram: engram, stage: stage)) }
    }

    private mutating func merge() throws {
        engram.set("--compactor-interval", to: "1s")
        try restart()
        try eventually(within: 120, "merges: \(engram.log)") {
            try engram.metric("engram_compactor_jobs_total", where: "success")
                >= Double(shapes.count)
        }
    }

    private mutating func restart() throws {
        try account()
        engram.killNow()
        try engram.start()
    }

    /// Compares the server's peak resident memory since its last start with its own memory accounting.
    private mutating func account() throws {
        let charged = Int(try engram.metric("engram_process_charged_peak_bytes"))
        let resident = try engram.peakSize() - engram.fileSize() - idleSize
        let names = shapes.map(\.tenant)
        #expect(resident <= 2 * charged + Self.fixedSize, "\(names)")
        processorTime += try engram.processorTime()
    }
}
