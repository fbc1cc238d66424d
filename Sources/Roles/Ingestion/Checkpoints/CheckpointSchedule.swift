/// Decides when the next checkpoint is due.
///
/// A checkpoint is due when the bytes of samples logged since the last checkpoint reach an eighth of that checkpoint's
/// size. This limits the bytes written for checkpoints to eight times the bytes of the logged samples. Series
/// definitions in the log do not count, because reading them from a checkpoint would be no faster.
struct CheckpointSchedule {
    /// Bytes of samples in the log since the last checkpoint began.
    private var grown = 0
    private var size = 0

    mutating func noteLogged(_ bytes: Int) { grown += bytes }

    /// - Parameter least: The minimum number of bytes of samples that must be logged between two checkpoints.
    func isDue(least: Int) -> Bool { grown >= max(least, size / 8) }

    mutating func begin() { grown = 0 }

    /// Records the size in bytes of a checkpoint that was written or read.
    mutating func noteSize(_ bytes: Int) { size = bytes }
}
