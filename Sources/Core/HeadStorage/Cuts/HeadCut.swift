/// The samples of a head that are set apart to be flushed.
///
/// Queries still read them, and no sample is added to the cut.
struct HeadCut {
    let id: UInt64
    /// The number that is written into a chunk's header to show that the chunk belongs to this cut; never 0.
    let mark: UInt32
    /// The exclusive end of the cut, in milliseconds.
    ///
    /// The cut holds all samples with earlier timestamps that were in memory when it began.
    let before: Int64
    /// The oldest log segment that may contain samples of the cut.
    let oldestSegment: UInt64?
    /// The record numbers of the series with samples in the cut; they are sorted once the cut has visited all series.
    var series: [UInt32] = []
    /// Starts of the windows that have samples in the cut.
    var windows: Set<Int64> = []
    /// Start and end of the window of the last chunk that was added.
    var latestWindow: (start: Int64, end: Int64)?
    var sampleCount = 0
    /// Whether part of the cut may already be in a block; if so, its samples can no longer be withdrawn.
    var isSealed = false
    /// The newest timestamp in the cut, ms; `Int64.min` if there is none.
    var newest = Int64.min
    /// For each element of `series`, the chunk at which the search for the next older window begins.
    ///
    /// Windows are read newest first. Each entry is the series' newest chunk in the most recently read window, or
    /// `CellArena.none` before the first read. The array is empty if the cut has a single window.
    var reached: [UInt32] = []
    /// The start of the window that was read last.
    var lastRead = Int64.max
}

/// A cut whose samples are being freed.
struct FinishingCut {
    let cut: HeadCut
    /// Series without samples leave memory if their newest sample was before this time (ms).
    let idleBefore: Int64
    /// The number of series of the cut whose chunks have been freed.
    var freedCount = 0
    /// How many series of the head were checked for being idle.
    var lookedAtCount = 0
}
