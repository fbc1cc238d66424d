internal import MetricsModel

extension Function {
    /// The information that a range function needs about the samples that a block summary omits.
    ///
    /// It is nil if the function needs all samples and so cannot use summaries.
    var summaryFact: SummaryFact? {
        switch self {
        case .rate, .increase: .counter
        case .changes: .changes
        case .resets: .resets
        case .minOverTime: .minimum
        case .maxOverTime: .maximum
        case .delta, .countOverTime, .presentOverTime, .absentOverTime, .firstOverTime,
            .lastOverTime, .tsOfFirstOverTime, .tsOfLastOverTime, .irate, .idelta, .sumOverTime,
            .avgOverTime:
            .nothing
        default: nil
        }
    }

    var summaryNeeds: SummaryUse.Needs {
        switch self {
        case .rate, .increase: .resets
        case .irate, .idelta: .pairs
        case .sumOverTime, .avgOverTime: .sums
        default: []
        }
    }
}
