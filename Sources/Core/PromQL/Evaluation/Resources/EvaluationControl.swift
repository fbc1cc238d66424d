internal import MetricsModel

/// Limits and options that the caller sets for an evaluation.
public struct EvaluationControl: Sendable {
    /// Why an evaluation has to stop.
    public enum StopReason: Sendable {
        case cancelled
        case timedOut
    }

    /// Returns the reason to stop, if there is one.
    ///
    /// It is called about once every 64 series, and several times within a series that has many samples.
    public let stopReason: @Sendable () -> StopReason?

    /// Counts the bytes that the evaluation holds.
    public let memory: MemoryAccount

    /// The details to record besides the result.
    ///
    /// Recording takes time.
    public let recording: Recording

    /// A clock that returns the time elapsed since an arbitrary fixed moment.
    ///
    /// If it is nil, all recorded times are zero.
    public let now: (@Sendable () -> Duration)?

    public init(
        memory: MemoryAccount = .unbounded(),
        recording: Recording = [],
        now: (@Sendable () -> Duration)? = nil,
        stopReason: @escaping @Sendable () -> StopReason?
    ) {
        self.memory = memory
        self.recording = recording
        self.now = now
        self.stopReason = stopReason
    }

    public init(
        memory: MemoryAccount = .unbounded(),
        recording: Recording = [],
        now: (@Sendable () -> Duration)? = nil,
        isCancelled: @escaping @Sendable () -> Bool
    ) {
        self.init(
            memory: memory,
            recording: recording,
            now: now,
            stopReason: { isCancelled() ? .cancelled : nil }
        )
    }

    /// A control that never stops the evaluation.
    public static var unbounded: EvaluationControl { EvaluationControl(stopReason: { nil }) }

    func check() throws(EvaluationError) {
        switch stopReason() {
        case nil: return
        case .cancelled: throw .cancelled
        case .timedOut: throw .timedOut
        }
    }

    /// Compiles a regular expression, unless the evaluation has to stop or lacks the memory for it.
    func compiling<Compiled>(
        _ pattern: String,
        _ compile: () -> Compiled
    ) throws(EvaluationError) -> Compiled {
        try check()
        let cost = PatternCost(pattern)
        // Charge nothing for a pattern that is too costly, because it is refused before anything is allocated.
        let size = cost.isAcceptable ? cost.compileSize : 0
        do { try memory.charge(size) } catch { throw .outOfMemory(error) }
        defer { memory.release(size) }
        return compile()
    }

    /// The details that an evaluation can record.
    public struct Recording: OptionSet, Sendable {
        public let rawValue: UInt8

        public init(rawValue: UInt8) {
            self.rawValue = rawValue
        }

        /// The work of each node of the plan.
        public static let nodes = Recording(rawValue: 1 << 0)
        /// The number of samples at each step.
        public static let steps = Recording(rawValue: 1 << 1)
    }
}
