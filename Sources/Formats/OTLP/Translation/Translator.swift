internal import MetricsModel
internal import RemoteWrite

/// Turns one request into series, by walking through its resources, scopes, metrics and points in the order sent.
///
/// Each level adds its labels to those of the level above. Texts are not copied out of the request unless they have to
/// change, and all buffers are reused for the next point.
struct Translator: ~Copyable {
    /// The translated name and unit of a metric, cached because the resources of a request usually share metrics.
    struct Family {
        var name: Bytes
        var unit: Bytes
        var hasMetadata = false
    }

    let encoding: OTLPEncoding
    let options: OTLPOptions
    let limits: WriteRequestLimits
    var output: SeriesOutput
    var counts = OTLPCounts()
    var budget: WorkBudget

    var resource: Resource
    var targetInfo: TargetInfo
    /// The time range of the current resource's points, in milliseconds.
    var span: ClosedRange<Int64>?
    /// Picks points of the current resource for ``OTLPCounts/senders``; nil if none are needed.
    var choice: SampleChoice?

    var metricNamer: MetricNamer
    var families: [Family] = []
    var familyNumbers: [Fingerprint: Int] = [:]
    var familyTexts = TextArena()
    var metricLabels = SharedLabels()

    var point: DataPoint
    var keys: KeyBuilder
    var partKeys = PartKeys()
    var exemplarReader: ExemplarReader
    /// The exemplars of the current point, with the position of their bucket.
    var exemplars: [(bucket: Int, exemplar: Exemplar)] = []
    var exemplarCount = 0

    init(encoding: OTLPEncoding, options: OTLPOptions, limits: WriteRequestLimits) {
        self.encoding = encoding
        self.options = options
        self.limits = limits
        output = SeriesOutput(limits: limits, droppedLabels: options.droppedLabels)
        budget = WorkBudget(limits)
        resource = Resource(options: options, maximumAttributes: limits.maximumLabels)
        targetInfo = TargetInfo(lookbackMilliseconds: options.lookbackMilliseconds, limits: limits)
        metricNamer = MetricNamer(options.translationStrategy)
        point = DataPoint(maximumAttributes: limits.maximumLabels)
        keys = KeyBuilder(options)
        exemplarReader = ExemplarReader(maximumAttributes: limits.maximumLabels)
    }

    /// Translates an `ExportMetricsServiceRequest`.
    mutating func translate(request: Message) throws(Fault) {
        var request = request
        while let field = try request.nextField() {
            if field == 1 {
                try translate(resourceMetrics: request.message())
            } else {
                try request.skip()
            }
        }
        try output.finish()
        counts.samples = output.series.sampleCount
        try targetInfo.finish(into: &output, budget: &budget)
    }

    /// Records a warning about a problem that loses no data point; only the first warning reaches the client.
    mutating func warn(_ warning: @autoclosure () -> String) {
        if counts.warning == nil { counts.warning = warning() }
    }

    private mutating func translate(resourceMetrics: Message) throws(Fault) {
        var refusal: Refusal?
        do { try resource.read(resourceMetrics, budget: &budget) } catch {
            refusal = try error.refusal()
        }
        span = nil
        choice =
            options.marksSenders && counts.senders.count < SampleChoice.maximumSamples
            ? SampleChoice() : nil
        // Clients from before version 0.15 of the protocol have their scopes in field 1000.
        for scopeField: UInt32 in [2, 1000] {
            var (fields, hasScopes) = (resourceMetrics, false)
            while let field = try fields.nextField() {
                guard field == scopeField else {
                    try fields.skip()
                    continue
                }
                hasScopes = true
                try translate(scopeMetrics: fields.message(), refusal: refusal)
            }
            if hasScopes { break }
        }
        if let chosen = choice?.chosen, !chosen.isEmpty {
            let attributes = resource.attributeBytes()
            for var sample in chosen {
                sample.attributes = attributes
                counts.senders.append(sample)
            }
        }
        if refusal == nil, let span { try addTargetInfo(during: span) }
    }

    /// Translates a `ScopeMetrics` message.
    ///
    /// - Parameter refusal: If not nil, the reason to refuse all data points of the scope. The refused points are still
    ///   counted.
    private mutating func translate(scopeMetrics: Message, refusal: Refusal?) throws(Fault) {
        var refusal = refusal
        if refusal == nil, options.promotesScopeMetadata {
            do { try resource.readScope(scopeMetrics, budget: &budget) } catch {
                refusal = try error.refusal()
            }
        }
        if !options.promotesScopeMetadata { resource.skipScope(scopeMetrics) }
        var fields = scopeMetrics
        while let field = try fields.nextField() {
            if field == 2 {
                try translate(metric: fields.message(), refusal: refusal)
            } else {
                try fields.skip()
            }
        }
    }

    private mutating func addTargetInfo(during span: ClosedRange<Int64>) throws(Fault) {
        do {
            guard let key = try resource.targetInfoKey(budget: &budget) else { return }
            if try !targetInfo.add(key, during: span) {
                warn(
                    "the points of a resource span a long time, and target_info has samples only at its end"
                )
            }
        } catch {
            let refusal = try error.refusal()
            warn("target_info is left out: \(refusal)")
        }
    }
}
