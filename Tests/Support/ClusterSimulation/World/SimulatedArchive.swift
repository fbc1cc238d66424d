internal import ClusterInterface
internal import Ingestion

/// The flushed blocks that one process keeps on its disk; they are durable at once.
struct SimulatedArchive: FlushArchive {
    let disk: SimulatedDisk
    let process: SimulatedProcess

    func load() -> FlushArchiveContents {
        let blocks = disk.keptBlocks.sorted { $0.key < $1.key }
        return FlushArchiveContents(
            blocks: blocks.map { ($0.key, $0.value.record) },
            notes: disk.flushNotes
        )
    }

    func write(_ block: NewBlock, number: UInt64) throws {
        try requireRoom()
        disk.keptBlocks[number] = block
    }

    func read(number: UInt64) throws -> NewBlock {
        guard let block = disk.keptBlocks[number] else { throw LogFailure(reason: "no such block") }
        return block
    }

    func remove(number: UInt64) { if process.isAlive { disk.keptBlocks[number] = nil } }

    func save(_ notes: FlushNotes) throws {
        try requireRoom()
        disk.flushNotes = notes
    }

    func markNotesIncomplete() { if process.isAlive { disk.flushNotes.completeSince = nil } }

    private func requireRoom() throws {
        guard process.isAlive, !disk.isFull else { throw LogFailure(reason: "cannot write") }
    }
}
