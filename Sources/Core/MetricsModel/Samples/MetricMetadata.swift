/// The type, help text and unit of a metric, as declared by the application that exposes the metric.
public struct MetricMetadata: Sendable, Hashable {
    /// The type of a metric; the raw values are the numbers that remote write uses.
    public enum Kind: UInt8, Sendable, CaseIterable {
        case unknown = 0
        case counter = 1
        case gauge = 2
        case histogram = 3
        case gaugeHistogram = 4
        case summary = 5
        case info = 6
        case stateSet = 7

        /// The name of this metric type in Prometheus' HTTP API and exposition formats.
        public var name: String {
            switch self {
            case .gaugeHistogram: "gaugehistogram"
            case .stateSet: "stateset"
            default: String(describing: self)
            }
        }
    }

    /// The name of the metric family; not empty.
    ///
    /// For a histogram it is the name without the suffix `_bucket`, `_sum` or `_count`.
    public var name: String
    public var kind: Kind
    public var help: String
    public var unit: String

    /// The maximum size in bytes of a name, a help text or a unit.
    public static let maximumTextSize = 1024

    public init(name: String, kind: Kind, help: String = "", unit: String = "") {
        self.name = name
        self.kind = kind
        self.help = help
        self.unit = unit
    }

    /// Compares strings by their UTF-8 bytes, not by Unicode equivalence.
    public static func == (left: MetricMetadata, right: MetricMetadata) -> Bool {
        left.kind == right.kind && left.name.hasSameBytes(as: right.name)
            && left.help.hasSameBytes(as: right.help) && left.unit.hasSameBytes(as: right.unit)
    }

    public func hash(into hasher: inout Hasher) {
        hasher.combine(ByteString(name))
        hasher.combine(kind)
        hasher.combine(ByteString(help))
        hasher.combine(ByteString(unit))
    }

    /// Whether the name is not empty, and the name, help text and unit each fit into ``maximumTextSize``.
    public var isStorable: Bool {
        !name.isEmpty
            && [name, help, unit].allSatisfy { $0.utf8.count <= Self.maximumTextSize }
    }

    /// The suffixes that the series of a metric family may have.
    public static let seriesSuffixes = [
        "", "_bucket", "_count", "_sum", "_total", "_created", "_info", "_gcount", "_gsum",
    ]
}

/// Metadata with the last time at which it was received.
public struct SeenMetadata: Sendable, Hashable {
    public var metadata: MetricMetadata
    /// Milliseconds since the Unix epoch.
    public var lastSeen: Int64

    public init(_ metadata: MetricMetadata, lastSeen: Int64) {
        self.metadata = metadata
        self.lastSeen = lastSeen
    }
}
