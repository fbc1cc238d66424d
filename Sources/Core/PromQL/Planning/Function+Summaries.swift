internal import MetricsModel

extension Function {
    /// The information that a range function needs from a summary; nil if it needs all samples.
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
