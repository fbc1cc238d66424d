internal import MetricsModel

extension LabelProjection {
    /// The labels by which elements are matched: those listed in `on`, or all except the metric name and those listed
    /// in `ignoring`.
    init(_ matching: VectorMatching) {
        self.init(grouping: matching.labels, isWithout: !matching.isOn)
    }

    /// The labels that the results of one-to-one matching keep: the labels listed in `on`, or all except the labels
    /// listed in `ignoring`.
    init(onlyMatching matching: VectorMatching) {
        let names = LabelNameSet(matching.labels)
        if matching.isOn { self.init(keeping: names) } else { self.init(dropping: names) }
    }

    /// The labels of a group: those listed in `by`, or all except the metric name and those listed in `without`.
    init(grouping: [String], isWithout: Bool) {
        if isWithout {
            self.init(dropping: LabelNameSet(grouping + [Labels.metricName]))
        } else {
            self.init(keeping: LabelNameSet(grouping))
        }
    }
}
