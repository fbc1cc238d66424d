internal import HeadStorage
internal import MetricsModel

/// Copies the series of one window of a cut from their head, a slice at a time.
struct WindowSeries: Sendable {
    private let cut: UInt64
    private let window: Int64
    private let tenant: TenantHead
    private let isLeftOut: @Sendable (Fingerprint) -> Bool
    /// The positions in the cut that were not copied yet.
    private var positions: Range<Int>
    /// The series that were copied and not taken yet, the next one last.
    private var copied: [CutSeries] = []

    init(
        cut: UInt64,
        window: Int64,
        of tenant: TenantHead,
        leavingOut isLeftOut: @escaping @Sendable (Fingerprint) -> Bool
    ) {
        self.cut = cut
        self.window = window
        self.tenant = tenant
        self.isLeftOut = isLeftOut
        positions = 0..<tenant.state.withReadLock { $0.head.cutSeriesCount(cut) }
    }

    var isFinished: Bool { positions.isEmpty && copied.isEmpty }

    mutating func next() -> CutSeries? {
        while copied.isEmpty, !positions.isEmpty {
            let slice = positions.prefix(Flusher.seriesPerSlice)
            positions.removeFirst(slice.count)
            let series = tenant.state.withLock { [cut, window] in
                $0.head.readCutSeries(cut, window: window, slice: slice)
            }
            copied = series.reversed().filter { !isLeftOut($0.fingerprint) }
        }
        return copied.popLast()
    }

    /// Makes the rest of a series the next one.
    mutating func putBack(_ series: CutSeries) { copied.append(series) }
}
