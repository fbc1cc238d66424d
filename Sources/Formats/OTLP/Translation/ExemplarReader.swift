internal import MetricsModel

/// Converts OTLP `Exemplar` messages to exemplars.
struct ExemplarReader: ~Copyable {
    private var attributes: AttributeList
    private var labels = SharedLabels()
    private var trace = ByteBuffer()
    private var span = ByteBuffer()
    private var key = ByteBuffer()

    init(maximumAttributes: Int) { attributes = AttributeList(limit: maximumAttributes) }

    /// - Parameter pointTime: The timestamp for an exemplar without a time of its own.
    mutating func read(
        _ message: Message,
        pointTime: Int64,
        budget: inout WorkBudget
    ) throws(Fault) -> Exemplar {
        var message = message
        var (time, value) = (0 as Int64, nil as Double?)
        attributes.removeAll()
        trace.removeAll()
        span.removeAll()
        while let field = try message.nextField() {
            switch field {
            case 2: time = try message.milliseconds()
            case 3: value = try message.double()
            case 4: Self.write(identifier: try message.bytes(), to: &span)
            case 5: Self.write(identifier: try message.bytes(), to: &trace)
            case 6: value = try message.integer()
            case 7: try attributes.add(message.message(), budget: &budget)
            default: try message.skip()
            }
        }
        guard let value else { throw .refused(.valueMissing) }
        try collectLabels(budget: &budget)
        key.removeAll()
        for label in labels.labels { key.appendLabel(label.name, label.value) }
        return Exemplar(
            labels: Labels(unchecked: Array(key.bytes)),
            timestamp: time == 0 ? pointTime : time,
            value: value
        )
    }

    /// Writes a trace or span ID; an all-zero ID counts as absent.
    private static func write(identifier: Bytes, to text: inout ByteBuffer) {
        text.removeAll()
        if identifier.contains(where: { $0 != 0 }) { text.appendHex(of: identifier) }
    }

    /// Builds the labels from the trace ID, span ID and unescaped attributes.
    ///
    /// If the labels exceed the length limit for exemplars, only the IDs are kept.
    private mutating func collectLabels(budget: inout WorkBudget) throws(Fault) {
        labels.removeAll()
        for attribute in attributes.items { labels.add(attribute.key, attribute.value) }
        addIdentifiers()
        let length = labels.labels.reduce(0) {
            $0 + Self.length(of: $1.name) + Self.length(of: $1.value)
        }
        if length > Exemplar.maximumLabelLength {
            labels.removeAll()
            addIdentifiers()
        }
        try labels.sort(budget: &budget)
    }

    private mutating func addIdentifiers() {
        labels.addUnlessEmpty("span_id", span.bytes)
        labels.addUnlessEmpty("trace_id", trace.bytes)
    }

    private static func length(of text: Bytes) -> Int { text.count { !$0.continuesCharacter } }
}
