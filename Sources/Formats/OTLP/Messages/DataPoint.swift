internal import MetricsModel

/// The fields of a data point of any kind; the buffers are reused for the next point.
struct DataPoint: ~Copyable {
    /// The buckets of one sign of an exponential histogram.
    struct Side {
        /// The bucket index of the first element of `counts`.
        var offset = 0
        var counts: [UInt64] = []
    }

    /// The maximum number of counts, bounds or quantiles in one list.
    static let maximumBuckets = Histogram.maximumElementCount
    /// The maximum number of exemplars of one point that are read; SDKs send at most one for each bucket.
    static let maximumExemplars = 1024

    /// The start time in milliseconds since the Unix epoch; 0 is unknown.
    private(set) var start: Int64 = 0
    private(set) var time: Int64 = 0
    /// Whether the point has the flag "no recorded value", which becomes a staleness marker.
    private(set) var isStale = false
    private(set) var attributes: AttributeList
    private(set) var exemplars: [Message] = []
    private(set) var hasTooManyExemplars = false

    /// The value of a gauge or a sum.
    private(set) var value: Double?
    private(set) var count: UInt64 = 0
    private(set) var sum: Double?
    /// The float bit patterns of a histogram's explicit bounds, or of a summary's quantiles.
    private(set) var bounds: [UInt64] = []
    /// The bucket counts of a histogram with explicit bounds; not cumulative.
    private(set) var counts: [UInt64] = []
    /// The value of each quantile.
    private(set) var quantileValues: [Double] = []
    private(set) var scale = 0
    private(set) var zeroCount: UInt64 = 0
    private(set) var positive = Side()
    private(set) var negative = Side()

    init(maximumAttributes: Int) { attributes = AttributeList(limit: maximumAttributes) }

    /// Reads a data point message, replacing the previous point.
    mutating func read(
        _ message: Message,
        as kind: Metric.Kind,
        budget: inout WorkBudget
    ) throws(Fault) {
        (start, time, isStale, value) = (0, 0, false, nil)
        attributes.removeAll()
        if !exemplars.isEmpty { exemplars.removeAll(keepingCapacity: true) }
        hasTooManyExemplars = false
        if kind != .gauge, kind != .sum { removeDistribution() }
        let numbers = Self.fieldNumbers(of: kind)
        var message = message
        while let field = try message.nextField() {
            switch field {
            case numbers.attributes: try attributes.add(message.message(), budget: &budget)
            case 2: start = try message.milliseconds()
            case 3: time = try message.milliseconds()
            case numbers.flags: isStale = try message.varint() & 1 != 0
            case numbers.exemplars: add(exemplar: try message.message())
            case 4 where kind == .gauge || kind == .sum: value = try message.double()
            case 6 where kind == .gauge || kind == .sum: value = try message.integer()
            default: try readDistribution(field, of: &message, as: kind)
            }
        }
    }

    /// Returns the protobuf field numbers for a kind of point; 0 means that the field is not read.
    ///
    /// Prometheus ignores the exemplars of gauges, and summaries have none.
    @inline(__always)
    private static func fieldNumbers(
        of kind: Metric.Kind
    ) -> (attributes: UInt32, flags: UInt32, exemplars: UInt32) {
        switch kind {
        case .gauge, .summary: (7, 8, 0)
        case .sum: (7, 8, 5)
        case .histogram: (9, 10, 8)
        case .exponentialHistogram: (1, 10, 11)
        }
    }

    private mutating func removeDistribution() {
        (count, sum, scale, zeroCount, positive.offset, negative.offset) = (0, nil, 0, 0, 0, 0)
        bounds.removeAll(keepingCapacity: true)
        counts.removeAll(keepingCapacity: true)
        quantileValues.removeAll(keepingCapacity: true)
        positive.counts.removeAll(keepingCapacity: true)
        negative.counts.removeAll(keepingCapacity: true)
    }

    private mutating func add(exemplar: Message) {
        if exemplars.count < Self.maximumExemplars {
            exemplars.append(exemplar)
        } else {
            hasTooManyExemplars = true
        }
    }

    private mutating func readDistribution(
        _ field: UInt32,
        of message: inout Message,
        as kind: Metric.Kind
    ) throws(Fault) {
        let limit = Self.maximumBuckets
        switch (kind, field) {
        case (.gauge, _), (.sum, _): try message.skip()
        case (_, 4): count = try message.fixed64()
        case (_, 5): sum = try message.double()
        case (.histogram, 6): try message.appendNumbers(areFixed: true, to: &counts, limit: limit)
        case (.histogram, 7): try message.appendNumbers(areFixed: true, to: &bounds, limit: limit)
        case (.exponentialHistogram, 6): scale = try message.signedVarint()
        case (.exponentialHistogram, 7): zeroCount = try message.fixed64()
        case (.exponentialHistogram, 8): try Self.read(message.message(), into: &positive)
        case (.exponentialHistogram, 9): try Self.read(message.message(), into: &negative)
        case (.summary, 6): try add(quantile: message.message())
        default: try message.skip()
        }
    }

    private static func read(_ message: Message, into side: inout Side) throws(Fault) {
        var message = message
        while let field = try message.nextField() {
            switch field {
            case 1: side.offset = try message.signedVarint()
            case 2:
                try message.appendNumbers(areFixed: false, to: &side.counts, limit: maximumBuckets)
            default: try message.skip()
            }
        }
    }

    private mutating func add(quantile message: Message) throws(Fault) {
        guard bounds.count < Self.maximumBuckets else {
            throw .refused(.tooManyBuckets(limit: Self.maximumBuckets))
        }
        var message = message
        var (quantile, value) = (0 as UInt64, 0.0)
        while let field = try message.nextField() {
            switch field {
            case 1: quantile = try message.fixed64()
            case 2: value = try message.double()
            default: try message.skip()
            }
        }
        bounds.append(quantile)
        quantileValues.append(value)
    }
}
