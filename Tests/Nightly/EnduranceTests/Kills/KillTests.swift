import Foundation
import ProcessSupport
import TestSupport
import Testing

extension EnduranceTests {
    @Suite struct KillTests {}
}

extension EnduranceTests.KillTests {
    private static let writerCount = 4

    @Test(.timeLimit(.minutes(10)))
    func `kill -9 at any moment under load loses no acknowledged sample`() throws {
        try killAgainAndAgain(rounds: 22, seed: 20, [])
    }

    @Test(.timeLimit(.minutes(10)), arguments: ["interval", "off"])
    func `a killed process loses nothing even without a sync for each write`(
        mode: String
    ) throws {
        try killAgainAndAgain(rounds: 6, seed: 21, ["--ingester-wal-sync", mode])
    }

    private func killAgainAndAgain(rounds: Int, seed: UInt64, _ arguments: [String]) throws {
        var random = SeededGenerator(seed: seed)
        let engram = try EngramProcess.single(arguments, keepsPort: true)
        let start = Moment.windowBorder - 120_000
        var writers = (0..<Self.writerCount).map { number in
            LoadWriter(name: "w\(number)", start: start, ports: [engram.port])
        }
        for round in 0..<rounds {
            let before = writers.map(\.nextRequest)
            for index in writers.indices { try writers[index].sendOne() }
            let stop = StopFlag()
            let running = writers.map { writer in
                Background { () -> (LoadWriter, HTTPAnswer?) in
                    var writer = writer
                    let refusal = writer.run(until: stop)
                    return (writer, refusal)
                }
            }
            let flushing = round % 2 == 1 ? flushing(engram.port, until: stop) : nil
            sleepSeconds(Double.random(in: 0.05...0.6, using: &random))
            engram.killNow()
            stop.set()
            let results = try running.map { try $0.join() }
            _ = try flushing?.join()
            for (_, refusal) in results {
                #expect(refusal == nil, "\(refusal?.text ?? "")")
            }
            writers = results.map(\.0)
            if round % 3 == 2 {
                // Kills it again while it replays its log.
                try engram.launch()
                sleepSeconds(Double.random(in: 0...0.3, using: &random))
                engram.killNow()
            }
            // After two crashes during a flush, the server postpones that flush. Removing this file, as the manual
            // describes, makes the server retry at once.
            try? FileManager.default.removeItem(atPath: engram.folder.file("data/running-flushes"))
            try engram.start()
            for (writer, first) in zip(writers, before) {
                let faults = try writer.faults(since: first, in: engram.queries())
                #expect(faults.isEmpty, "round \(round), \(writer.name)")
            }
            for index in writers.indices where Bool.random(using: &random) {
                writers[index].skip()
            }
        }
        // The last round may have flushed all samples, so send one more to give the next flush something to store.
        try writers[0].sendOne()
        try engram.flush()
        #expect(try engram.metric("engram_ingester_blocks_flushed_total") > 0)
        for writer in writers {
            let faults = try writer.faults(in: engram.queries())
            #expect(faults.isEmpty, "at the end, \(writer.name)")
            #expect(writer.acknowledged.count > rounds / 2)
        }
    }

    /// Requests flushes all the time.
    private func flushing(_ port: Int, until stop: StopFlag) -> Background<Void> {
        Background {
            while !stop.isSet {
                _ = try? HTTPConnection.send(.post("/ingester/flush"), port: port)
            }
        }
    }
}
