public import MetricsModel

/// Encodes remote-write 1.0 requests.
public struct WriteRequestEncoder: Sendable {
    private var body = MessageWriter()

    public init() {}

    /// Adds one series with one sample.
    public mutating func add(_ labels: Labels, timestamp: Int64, value: Double) {
        add(labels, [Sample(timestamp: timestamp, value: value)])
    }

    /// Adds one series; its samples must have ascending times.
    public mutating func add(_ labels: Labels, _ samples: [Sample]) {
        body.message(1) { series in
            series.raw(labels.key)
            for sample in samples {
                series.message(2) {
                    $0.double(1, sample.value)
                    $0.varint(2, UInt64(bitPattern: sample.timestamp))
                }
            }
        }
    }

    /// The bytes of a `prometheus.WriteRequest`.
    public var uncompressed: [UInt8] { body.bytes }

    /// The request as one snappy block, which is the body of an HTTP request.
    public func compressed() -> [UInt8] { SnappyBlock.compress(body.bytes) }
}
