internal import MetricsModel

/// Determines the annotations for a group and step whose histograms are incompatible or have different custom bounds.
///
/// The annotations must be those that result from adding the series in label order and stopping at the first
/// incompatible series. An aggregation does not receive its elements in label order, so a second pass over the group's
/// elements collects what is needed here.
struct GroupDispute {
    private struct Member {
        let labels: Labels
        var customBounds: [Double] = []
    }

    /// Of the series that have a float, the first in label order.
    ///
    /// Likewise, `exponential` is the first series with exponential buckets, and `custom` is the first with custom
    /// buckets.
    private var float: Member?
    private var exponential: Member?
    private var custom: Member?
    /// The first series whose bounds differ from the bounds of ``custom``.
    private var otherCustom: Member?

    mutating func add(_ value: SampleValue, of labels: Labels) {
        switch value {
        case .float: float = Self.first(float, Member(labels: labels))
        case .histogram(let histogram):
            let member = Member(labels: labels, customBounds: histogram.customBounds)
            if histogram.usesCustomBounds {
                addCustom(member)
            } else {
                exponential = Self.first(exponential, member)
            }
        }
    }

    private mutating func addCustom(_ member: Member) {
        guard let custom else {
            custom = member
            return
        }
        let isFirst = member.labels < custom.labels
        if member.customBounds != custom.customBounds {
            otherCustom = isFirst ? custom : Self.first(otherCustom, member)
        }
        if isFirst { self.custom = member }
    }

    private static func first(_ known: Member?, _ other: Member) -> Member {
        guard let known, !(other.labels < known.labels) else { return other }
        return known
    }

    private static func precedes(_ left: Member, _ right: Member?) -> Bool {
        right.map { left.labels < $0.labels } ?? true
    }

    /// The annotations, in the order in which they would arise if the series were added in label order.
    var annotations: [Annotation] {
        let mixedKinds = Annotation(.mixedKindsInAggregation)
        guard let first = custom.map({ Self.first(exponential, $0) }) ?? exponential else {
            return []
        }
        // If a float comes first in label order, every histogram is incompatible with it. No histogram is then added,
        // so no other annotation arises.
        if let float, Self.precedes(float, first) { return [mixedKinds] }
        var misfit: Member?
        if let exponential, let custom {
            misfit = Self.precedes(exponential, custom) ? custom : exponential
        }
        var found: [Annotation] = []
        if let otherCustom, Self.precedes(otherCustom, misfit) {
            found.append(Annotation(.reconciledBounds(in: "aggregation")))
        }
        if let misfit {
            found.append(Annotation(.mixedSchemas, metricName: misfit.labels.name))
        }
        if let float, Self.precedes(float, misfit) { found.append(mixedKinds) }
        return found
    }
}

extension Evaluation {
    /// Determines the annotations of each ``GroupDispute`` and adds them to the query's annotations.
    ///
    /// The aggregation has not kept its input elements, so the elements of the disputed groups are computed again.
    ///
    /// - Parameter disputes: The disputes, keyed by slot: `group * grid.count + step`.
    func settle<Fold: GroupFold>(
        _ disputes: [Int: GroupDispute],
        of groups: GroupedFold<Fold>,
        _ stream: any ElementStream,
        _ keys: any SeriesKeys,
        _ grid: StepGrid,
        at place: SourceRange
    ) throws(EvaluationError) {
        var disputes = disputes
        var groups = groups
        let disputed = Set(disputes.keys.map { $0 / grid.count })
        let memory = try EvaluationMemory(stepCount: grid.count, control)
        var key: [UInt8] = []
        for index in 0..<stream.count {
            try control.check()
            key.removeAll(keepingCapacity: true)
            keys.append(index, to: &key)
            let group = groups.number(of: key)
            guard disputed.contains(group) else { continue }
            try stream.compute(index, memory)
            if let failure = memory.column.failure { throw failure }
            let labels = stream.labels(at: index)
            for step in memory.column.span {
                guard let value = memory.column.sample(at: step) else { continue }
                disputes[group * grid.count + step]?.add(value, of: labels)
            }
        }
        for (_, dispute) in disputes.sorted(by: { $0.key < $1.key }) {
            for annotation in dispute.annotations { annotations.add(annotation, at: place) }
        }
    }
}
