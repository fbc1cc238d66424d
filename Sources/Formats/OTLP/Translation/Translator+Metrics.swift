internal import MetricsModel
internal import RemoteWrite

/// Translation of a metric: its name, labels and metadata, and the refusal of its points.
extension Translator {
    /// Translates a `Metric` message and its data points.
    ///
    /// - Parameter refusal: If not nil, the reason to refuse all data points of the metric. The refused points are
    ///   still counted.
    mutating func translate(metric message: Message, refusal: Refusal?) throws(Fault) {
        var metric = try Metric(message)
        var (fields, hasData) = (message, false)
        while let field = try fields.nextField() {
            guard let kind = Metric.Kind(rawValue: field) else {
                try fields.skip()
                continue
            }
            hasData = true
            let data = try fields.message()
            try metric.read(data, as: kind)
            try translate(points: data, of: metric, refusal: refusal)
        }
        if !hasData { warn("metric \(metric.name.quoted) is left out: it has no known type") }
    }

    private mutating func translate(
        points: Message,
        of metric: Metric,
        refusal: Refusal?
    ) throws(Fault) {
        var (points, refusal) = (points, refusal)
        var family: Int?
        var hasStored = false
        while let field = try points.nextField() {
            guard field == 1 else {
                try points.skip()
                continue
            }
            if family == nil, refusal == nil {
                do { family = try begin(metric) } catch { refusal = try error.refusal() }
            }
            do throws(Fault) {
                try read(point: points.message(), as: metric.kind)
                if let refusal { throw .refused(refusal) }
                try addPoint(of: metric)
                hasStored = true
            } catch {
                let reason = try error.refusal()
                counts.refusedPoints += 1
                output.series.refuse(samples: 1, because: "metric \(metric.name.quoted): \(reason)")
            }
        }
        if hasStored, let family { addMetadata(of: metric, family: family) }
    }

    /// Sets the labels that all points of a metric have, and returns the index of its entry in `families`.
    private mutating func begin(_ metric: Metric) throws(Fault) -> Int {
        guard metric.hasTemporality else { throw .refused(.temporalityMissing) }
        let number = try family(of: metric)
        metricLabels.replace(with: resource.labels)
        metricLabels.addUnlessEmpty("__name__", families[number].name)
        if metric.isDelta, options.marksDeltas {
            metricLabels.addUnlessEmpty("__temporality__", Bytes("delta"))
            if options.marksSenders {
                metricLabels.addUnlessEmpty("__sender__", try resource.sender(budget: &budget))
            }
        }
        if options.addsTypeAndUnitLabels {
            metricLabels.addUnlessEmpty("__type__", Self.text(of: metric.type))
            metricLabels.addUnlessEmpty("__unit__", families[number].unit)
        }
        try metricLabels.sort(budget: &budget)
        return number
    }

    private mutating func family(of metric: Metric) throws(Fault) -> Int {
        try budget.spend(metric.name.count + metric.unit.count + metric.help.count)
        let fingerprint = metric.fingerprint
        if let number = familyNumbers[fingerprint] { return number }
        // A name is translated byte by byte, which is slower than copying it, so charge more work for each byte.
        try budget.spend(4 * (metric.name.count + metric.unit.count))
        let name = try metricNamer.name(of: metric, in: &familyTexts)
        familyNumbers[fingerprint] = families.count
        families.append(Family(name: name, unit: metricNamer.unit(of: metric, in: &familyTexts)))
        return families.count - 1
    }

    private static func text(of type: MetricMetadata.Kind) -> Bytes {
        switch type {
        case .counter: Bytes("counter")
        case .gauge: Bytes("gauge")
        case .histogram: Bytes("histogram")
        case .summary: Bytes("summary")
        default: .empty
        }
    }

    private mutating func read(point message: Message, as kind: Metric.Kind) throws(Fault) {
        guard counts.dataPoints < limits.maximumSamples else {
            throw .request(
                .tooLarge("more than \(limits.maximumSamples) data points in one request")
            )
        }
        counts.dataPoints += 1
        try point.read(message, as: kind, budget: &budget)
        let time = point.time
        guard time != 0 else { throw .refused(.timeMissing) }
        guard time <= options.latestTime else { return }
        span = min(span?.lowerBound ?? time, time)...max(span?.upperBound ?? time, time)
    }

    private mutating func addMetadata(of metric: Metric, family number: Int) {
        let family = families[number]
        guard !family.hasMetadata else { return }
        families[number].hasMetadata = true
        let entry = MetricMetadata(
            name: family.name.string,
            kind: metric.type,
            help: metric.help.string,
            unit: family.unit.string
        )
        output.series.append(entry, limits: limits)
    }
}
