internal import HeadStorage
internal import MetricsModel

/// Copies the series of one window of a cut from their head, a slice at a time.
struct WindowSeries: Sendable {
    private let cut: UInt64
    private let window: Int64
    private let tenant: TenantHead
    private let isLeftOut: @Sendable (Fingerprint) -> Bool
    private let sliceSize: Int
    private var position: CutPosition
    /// The series that were copied but not returned yet, in reverse order.
    private var copied: [CutSeries] = []

    /// - Parameter sliceSize: About how many bytes are copied at a time.
    init(
        cut: UInt64,
        window: Int64,
        of tenant: TenantHead,
        sliceSize: Int,
        leavingOut isLeftOut: @escaping @Sendable (Fingerprint) -> Bool
    ) {
        self.cut = cut
        self.window = window
        self.tenant = tenant
        self.isLeftOut = isLeftOut
        self.sliceSize = sliceSize
        position = CutPosition(0..<tenant.state.withReadLock { $0.head.cutSeriesCount(cut) })
    }

    var isFinished: Bool { position.series.isEmpty && copied.isEmpty }

    mutating func next() -> CutSeries? {
        while copied.isEmpty, !position.series.isEmpty {
            let series = tenant.state.withLock { [cut, window, sliceSize] in
                $0.head.readCutSeries(
                    cut,
                    window: window,
                    at: &position,
                    count: Flusher.seriesPerSlice,
                    size: sliceSize
                )
            }
            copied = series.reversed().filter { !isLeftOut($0.fingerprint) }
        }
        return copied.popLast()
    }

    /// Puts back the remainder of a series, so that `next()` returns it next.
    mutating func putBack(_ series: CutSeries) { copied.append(series) }
}
