/// Decides when the next checkpoint is due.
///
/// It is due when the samples logged since the last checkpoint reach an eighth of that checkpoint's size. So
/// checkpoints write at most eight times as many bytes as the logged samples. Definitions of series do not count:
/// reading them from the log takes no longer than reading them from a checkpoint.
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
