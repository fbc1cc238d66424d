/// The files in which an ingester keeps its flushed blocks, in case the database loses them.
///
/// Calls block the thread. Written data is on stable storage when the call returns.
public protocol FlushArchive: Sendable {
    /// Loads the list of blocks and the ``FlushNotes`` that earlier runs saved.
    func load() throws -> FlushArchiveContents

    func write(_ block: NewBlock, number: UInt64) throws

    /// - Throws: If the block cannot be read, or if its bytes are damaged.
    func read(number: UInt64) throws -> NewBlock

    /// Removes a block if it exists.
    func remove(number: UInt64)

    /// Replaces the saved ``FlushNotes``.
    func save(_ notes: FlushNotes) throws

    /// Marks the saved notes as incomplete, because they do not record one of the flushes.
    ///
    /// Until the next save, the notes are loaded without ``FlushNotes/completeSince``. The call has to work on a full
    /// disk.
    func markNotesIncomplete() throws
}

extension FlushArchive {
    /// By default, saves the notes again without ``FlushNotes/completeSince``, which needs free space on the disk.
    public func markNotesIncomplete() throws {
        var notes = try load().notes
        notes.completeSince = nil
        try save(notes)
    }
}

/// The contents of a flush archive.
public struct FlushArchiveContents: Sendable {
    /// The archived blocks, ordered by number.
    public var blocks: [(number: UInt64, record: BlockRecord)]
    public var notes: FlushNotes
    /// Files that could not be read and were removed.
    public var damaged: [String]

    public init(
        blocks: [(number: UInt64, record: BlockRecord)] = [],
        notes: FlushNotes = FlushNotes(),
        damaged: [String] = []
    ) {
        self.blocks = blocks
        self.notes = notes
        self.damaged = damaged
    }
}

/// An ingester's records about its flushes, which the archive stores in addition to the copies of blocks.
public struct FlushNotes: Sendable, Equatable {
    /// Links archived blocks to a point in the database's history.
    ///
    /// If a database has reached `mark`, it contains the archived blocks with numbers up to `through`.
    public struct Receipt: Sendable, Equatable {
        public var through: UInt64
        public var mark: StoreMark

        public init(through: UInt64, mark: StoreMark) {
            self.through = through
            self.mark = mark
        }
    }

    /// A summary of flushed blocks whose copies have been removed from the archive.
    ///
    /// It records their tenants and time ranges, so that a data loss can be reported if the database loses the blocks.
    public struct Trace: Sendable, Equatable {
        /// The ``StoreMark/progress`` of the earliest ``Receipt`` for these blocks.
        public var firstProgress: Int64
        /// A database that has reached this mark contains all of the blocks.
        public var mark: StoreMark
        /// The losses to record if the blocks are lost.
        public var losses: [DataLoss]

        public init(firstProgress: Int64, mark: StoreMark, losses: [DataLoss]) {
            self.firstProgress = firstProgress
            self.mark = mark
            self.losses = losses
        }
    }

    /// The newest ``StoreMark`` that the ingester has recorded after checking that the catalog lists its blocks.
    ///
    /// It is nil before the first contact with a database.
    public var known: StoreMark?
    /// The point in the database's history (a ``StoreMark/progress``) since which these notes record every flush.
    ///
    /// It is nil if the notes may lack a flush. The ingester then sets it to the current progress the next time that it
    /// reaches a database.
    public var completeSince: Int64?
    /// The receipts, oldest first.
    public var receipts: [Receipt] = []
    /// The traces, oldest first.
    public var traces: [Trace] = []
    /// The recent deletion requests of all tenants, oldest first.
    ///
    /// Only their tenant, selectors, range and request time are meaningful.
    public var deletions: [SeriesDeletion] = []

    public init() {}
}
