public import MetricsModel

/// Why a head cannot create a series.
public enum HeadError: Error, Equatable {
    /// The key is not a canonical series key.
    case invalidKey(LabelsError)
    /// The head has a series with this fingerprint but other labels.
    case keyMismatch(Fingerprint)
    /// The series has more labels than a head supports.
    case tooManyLabels(count: Int, limit: Int)
    /// The head has run out of 32-bit numbers for its series, or of 32-bit offsets for the bytes of their labels.
    case full
}
