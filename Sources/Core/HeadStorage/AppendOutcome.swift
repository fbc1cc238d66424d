/// The result of appending one sample.
public enum AppendOutcome: Sendable, Equatable {
    /// The sample is new and now in memory.
    case stored
    /// The same sample was already in memory; nothing changed.
    case duplicate
    /// The sample was refused; nothing changed.
    case refused(AppendRefusal)
}

/// Why a sample was refused.
public enum AppendRefusal: Sendable, Equatable {
    /// The sample is older than the newest one of its series, and the tenant accepts no out-of-order samples.
    case outOfOrder
    /// The sample is older than the newest one of its series, and older than the out-of-order window allows.
    case tooOld
    /// The series already has another value at this timestamp.
    case newValueForTimestamp
}
