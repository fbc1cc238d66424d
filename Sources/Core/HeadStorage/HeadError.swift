public import MetricsModel

/// Why a head cannot create a series.
public enum HeadError: Error, Equatable {
    /// The key is not a canonical series key.
    case invalidKey(LabelsError)
    /// The head has a series with this fingerprint but other labels.
    case keyMismatch(Fingerprint)
    /// The series has more labels than a head supports.
    case tooManyLabels(count: Int, limit: Int)
    /// The 32-bit numbers for series, labels or their bytes are used up.
    case full
}
