import ClusterInterface
import MetricsModel
import Testing

@testable import Ingestion

@Suite struct FlushJournalTests {
    private func journal(duration: Int64 = 1000, size: Int = 100) -> FlushJournal {
        var settings = FlushKeeper.Settings()
        settings.duration = duration
        settings.maximumSize = size
        return FlushJournal(FlushArchiveContents(), settings: settings)
    }

    private func record(
        at time: Int64,
        size: Int = 10,
        of tenant: TenantID = .anonymous
    ) -> BlockRecord {
        BlockRecord(
            tenant: tenant,
            id: BlockID(high: 0, low: UInt64(time)),
            range: TimeRange(start: time, end: time + 1),
            level: 0,
            seriesCount: 1,
            sampleCount: 1,
            size: size,
            directory: 0..<1
        )
    }

    /// Adds a block in the term "a", and gives it a receipt whose `progress` is the block's start time.
    private func flush(_ record: BlockRecord, into journal: inout FlushJournal) {
        _ = journal.add(record, in: "a")
        let mark = StoreMark(term: "a", progress: record.range.start)
        _ = journal.advance(to: mark, covering: journal.newestNumber)
    }

    @Test(
        arguments: [(300, []), (299, [3]), (100, [2, 3]), (99, [1, 2, 3])] as [(Int64, [UInt64])]
    )
    func `blocks are in doubt if the database lacks their receipt`(
        reached: Int64,
        doubtful: [UInt64]
    ) {
        var journal = journal()
        for time: Int64 in [100, 200, 300] { flush(record(at: time), into: &journal) }
        #expect(journal.losses(given: ["a": reached]).isEmpty)
        journal.goBack(to: ["a": reached])
        #expect(journal.doubtful(in: "b").map(\.number) == doubtful)
    }

    @Test func `a mark covers neither later blocks nor those of another term`() {
        var journal = journal()
        _ = journal.add(record(at: 1), in: "a")
        _ = journal.advance(to: StoreMark(term: "b", progress: 10), covering: 1)
        #expect(journal.doubtful(in: "b").map(\.number) == [1])
        journal.noteFound([1], lost: [], in: "b")
        _ = journal.add(record(at: 2), in: "b")
        _ = journal.advance(to: StoreMark(term: "b", progress: 11), covering: 1)
        #expect(journal.doubtful(in: "c").map(\.number) == [2])
    }

    @Test func `a block goes when the database has got far enough, and leaves a trace`() {
        var journal = journal()
        let block = record(at: 100)
        flush(block, into: &journal)
        #expect(journal.advance(to: StoreMark(term: "a", progress: 1100), covering: nil).isEmpty)
        #expect(journal.advance(to: StoreMark(term: "a", progress: 1101), covering: nil) == [1])
        #expect(journal.entries.isEmpty && journal.keptSize == 0)
        #expect(journal.losses(given: ["a": 100]).isEmpty)
        #expect(journal.losses(given: ["a": 99]) == [block.loss])
        #expect(journal.losses(given: [:]) == [block.loss])
        journal.goBack(to: ["a": 99])
        #expect(journal.losses(given: ["a": 99]).isEmpty)
    }

    @Test func `the oldest blocks make room, and their loss is still known`() {
        var journal = journal(size: 25)
        let old = record(at: 1)
        flush(old, into: &journal)
        flush(record(at: 2), into: &journal)
        #expect(journal.add(record(at: 3), in: "a").evicted == [1])
        let (huge, evicted) = journal.add(record(at: 4, size: 26), in: "a")
        #expect(!huge.isKept && evicted.isEmpty && journal.keptSize == 20)
        _ = journal.advance(to: StoreMark(term: "a", progress: 5), covering: nil)
        #expect(journal.losses(given: ["a": 0]) == [old.loss])
    }

    @Test func `a refused block is evicted last, and the next run doubts it again`() {
        var journal = journal(size: 25)
        flush(record(at: 1), into: &journal)
        journal.goBack(to: ["a": 0])
        journal.noteRefused([1: 0])
        _ = journal.advance(to: StoreMark(term: "b", progress: 2), covering: nil)
        let evicted = [10, 10, 20].map { journal.add(record(at: 3, size: $0), in: "b").evicted }
        #expect(evicted == [[], [2], [3, 1]])
        #expect(journal.notesToSave.known?.term == "a")
        journal.noteRefused([:])
        #expect(journal.notesToSave.known?.term == "b")
    }

    @Test func `traces are bounded, and every loss lies within what is reported`() throws {
        var journal = journal(duration: 0)
        for time: Int64 in 1...700 {
            flush(record(at: time * 10, of: try TenantID("t\(time % 100)")), into: &journal)
        }
        #expect(journal.notes.traces.count == FlushJournal.maximumTraces)
        for reached: Int64 in [0, 17, 350, 690] {
            let losses = journal.losses(given: ["a": reached * 10])
            for time in (reached + 1)...700 {
                let (tenant, range) = (try TenantID("t\(time % 100)"), record(at: time * 10).range)
                #expect(losses.contains { $0.affects(tenant, in: range) })
            }
        }
        #expect(journal.losses(given: ["a": 6900]).count == 10)
    }

    /// One tenant floods the journal with many or with large requests, while another makes a few small ones.
    @Test(arguments: [(count: 1500, size: 10), (count: 12, size: 1 << 20)])
    func `each deletion request is remembered, or reported if the database loses it`(
        count: Int,
        size: Int
    ) throws {
        let (busy, calm) = (try TenantID("busy"), try TenantID("calm"))
        let all = (0..<Int64(count)).map { index in
            SeriesDeletion(
                tenant: index < 3 ? calm : busy,
                number: index + 1,
                selectors: [String(repeating: "m", count: index < 3 ? 10 : size)],
                range: TimeRange(start: index, end: index + 1),
                requestedAt: 100_000 * index
            )
        }
        var journal = journal()
        for start in stride(from: 0, to: count, by: count / 4) {
            let batch = all[start...].prefix(count / 4)
            let mark = StoreMark(term: "a", progress: try #require(batch.last).requestedAt + 1)
            journal.remember(Array(batch), at: mark)
        }
        let forgotten = journal.unknown(among: all)
        #expect(journal.notes.deletions.count == (size == 10 ? FlushJournal.maximumDeletions : 6))
        #expect(forgotten == Array(all[3..<3 + count - journal.notes.deletions.count]))
        for deletion in forgotten {
            let losses = journal.losses(given: ["a": deletion.requestedAt])
            #expect(losses.contains { $0.affects(busy, in: deletion.range) })
            #expect(losses.allSatisfy { $0.tenant == busy })
        }
        #expect(journal.losses(given: ["a": all[count - 2].requestedAt]).isEmpty)
    }
}
