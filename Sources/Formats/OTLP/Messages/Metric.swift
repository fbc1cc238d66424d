internal import MetricsModel

/// A `Metric` message without its data points.
struct Metric {
    /// The type of the data points; the raw value is the number of the protobuf field that contains them.
    enum Kind: UInt32 {
        case gauge = 5
        case sum = 7
        case histogram = 9
        case exponentialHistogram = 10
        case summary = 11
    }

    private enum Temporality {
        static let delta: UInt64 = 1
        static let cumulative: UInt64 = 2
    }

    private(set) var name = Bytes.empty
    private(set) var help = Bytes.empty
    private(set) var unit = Bytes.empty
    private(set) var kind = Kind.gauge
    private(set) var isMonotonic = false
    private var temporality = Temporality.cumulative

    init(_ message: Message) throws(Fault) {
        var message = message
        while let field = try message.nextField() {
            switch field {
            case 1: name = try message.bytes()
            case 2: help = try message.bytes()
            case 3: unit = try message.bytes()
            default: try message.skip()
            }
        }
    }

    /// Sets the kind, and reads temporality and monotonicity from the message that contains the data points.
    mutating func read(_ data: Message, as kind: Kind) throws(Fault) {
        self.kind = kind
        isMonotonic = false
        temporality = Temporality.cumulative
        guard kind != .gauge, kind != .summary else { return }
        temporality = 0
        var data = data
        while let field = try data.nextField() {
            switch field {
            case 2: temporality = try data.varint()
            case 3 where kind == .sum: isMonotonic = try data.varint() != 0
            default: try data.skip()
            }
        }
    }

    /// Whether each point counts only what has happened since the one before.
    var isDelta: Bool { temporality == Temporality.delta }

    var hasTemporality: Bool { isDelta || temporality == Temporality.cumulative }

    /// The Prometheus metric type; `unknown` for deltas, because Prometheus has no type for them.
    var type: MetricMetadata.Kind {
        guard !isDelta else { return .unknown }
        return switch kind {
        case .gauge: .gauge
        case .sum: isMonotonic ? .counter : .gauge
        case .histogram, .exponentialHistogram: .histogram
        case .summary: .summary
        }
    }

    /// A hash of name, unit, help and type; metrics with equal hashes get the same Prometheus name and metadata.
    var fingerprint: Fingerprint {
        let traits = UInt64(kind.rawValue) << 2 | (isMonotonic ? 2 : 0) | (isDelta ? 1 : 0)
        return name.fingerprint(
            seed: unit.fingerprint(seed: help.fingerprint(seed: traits).low).low
        )
    }
}
