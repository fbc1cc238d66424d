/// Records which windows of a cut are already stored, so that a paused flush can resume with the remaining ones.
///
/// Windows are stored from the newest to the oldest, so two timestamps are enough: one for this ingester's share, and
/// one for all series.
struct CutProgress {
    /// The start of the oldest window of which all series are in blocks.
    private var storedFrom: Int64?
    /// The start of the oldest window of which this ingester has stored its own share.
    private var sharedFrom: Int64?

    /// Whether a part of the window that starts at `window` still has to be stored.
    func lacks(_ part: CutPublisher.Part, of window: Int64) -> Bool {
        if let storedFrom, window >= storedFrom { return false }
        guard case .share = part, let sharedFrom else { return true }
        return window < sharedFrom
    }

    /// Records that a part of the window that starts at `window`, and of all newer windows, is stored.
    mutating func note(_ part: CutPublisher.Part, from window: Int64) {
        if case .share = part { sharedFrom = window } else { storedFrom = window }
    }
}
