internal import MetricsModel

extension LabelNameSet {
    /// The labels that describe a metric as a whole: its name, type and unit.
    ///
    /// They are removed when an operation changes the values so that they no longer represent that metric.
    static let reserved = LabelNameSet([Labels.metricName, "__type__", "__unit__"])
    /// The reserved labels other than the metric name.
    static let metadata = LabelNameSet(["__type__", "__unit__"])
}

extension Evaluation {
    /// Removes the metric names, or marks them for removal at the end of the query.
    ///
    /// Series whose labels become equal are merged, provided that they never have values at the same step.
    func droppingName(_ columns: [SeriesColumn]) throws(EvaluationError) -> [SeriesColumn] {
        let delays = delaysNameRemoval
        let renamed = try control.compactMap(columns) { column in
            var column = column
            if delays {
                column.dropsName = true
            } else {
                column.labels = column.labels.dropping(.reserved)
            }
            return column
        }
        return delays ? renamed : try merged(renamed)
    }

    /// Merges columns with equal labels.
    ///
    /// - Throws: ``EvaluationError/duplicateLabels`` if two of them have a value at the same step.
    func merged(_ columns: [SeriesColumn]) throws(EvaluationError) -> [SeriesColumn] {
        guard columns.count > 1 else { return columns }
        var slots = HashSlots()
        var result: [SeriesColumn] = []
        result.reserveCapacity(columns.count)
        var stop = StopCheck(control)
        for column in columns {
            try stop.count(column.values.count)
            let hash = column.labels.key.withUnsafeBufferPointer { HashSlots.hash($0) }
            if let index = slots.number(hash: hash, { result[$0].labels == column.labels }) {
                // If there is a gap between the steps of the two columns, the merged column needs a slot for each step
                // in the gap. Charge the budget for those slots.
                let (known, count) = (result[index].steps, column.values.count)
                let end = max(known.upperBound, column.steps.upperBound)
                let stepCount = end - min(known.lowerBound, column.firstStep)
                let hasHistograms = column.hasHistograms || result[index].hasHistograms
                let slotSize = 8 + (hasHistograms ? MemoryLayout<Histogram?>.stride : 0)
                try stop.count(stepCount)
                try budget.charge(0, extraSize: slotSize * max(0, stepCount - known.count - count))
                try result[index].merge(column)
            } else {
                _ = slots.insert(hash: hash)
                result.append(column)
            }
        }
        return result
    }
}

extension SeriesColumn {
    /// Adds the values of another column with the same labels.
    mutating func merge(_ other: SeriesColumn) throws(EvaluationError) {
        var builder = ColumnBuilder()
        for step in min(firstStep, other.firstStep)..<max(steps.upperBound, other.steps.upperBound)
        {
            let samples = (sample(at: step), other.sample(at: step))
            guard samples.0 == nil || samples.1 == nil else { throw .duplicateLabels }
            if let sample = samples.0 ?? samples.1 { builder.append(sample, at: step) }
        }
        firstStep = builder.firstStep
        values = builder.values
        histograms = builder.histograms
        dropsName = dropsName || other.dropsName
    }
}
