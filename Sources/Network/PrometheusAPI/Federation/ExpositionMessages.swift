internal import MetricsModel
internal import NIOCore
internal import PromQL
internal import Querying
internal import RemoteWrite
internal import TextFormats

/// Writes samples as length-prefixed `io.prometheus.client.MetricFamily` protobuf messages.
struct ExpositionMessages: ExpositionWriter {
    /// The values of `MetricType`.
    private enum Kind: UInt64 {
        case untyped = 3
        case histogram = 4
        case gaugeHistogram = 5
    }

    var bytes = ByteBuffer()
    let omittedCount = 0
    /// The family that is being written.
    private var family = MessageWriter()
    private var last: (name: ByteString, kind: Kind, isClassic: Bool)?

    /// The message size in bytes above which a family continues in a new message, so that no message is too large for
    /// clients.
    private static let maximumSize = 1 << 20

    init() {}

    mutating func add(_ sample: NewestSample) {
        let name = sample.labels.name
        guard !name.isEmpty else { return }
        let kind: Kind =
            switch sample.value {
            case .float: .untyped
            case .histogram(let value): value.resetHint == .gauge ? .gaugeHistogram : .histogram
            }
        // Classic histograms get their own family, because once Prometheus has read a classic histogram, it reads the
        // rest of that family as classic too.
        var isClassic = false
        if case .histogram(let value) = sample.value { isClassic = value.usesCustomBounds }
        let next = (ByteString(name), kind, isClassic)
        if last.map({ $0 != next }) ?? true || family.bytes.count > Self.maximumSize {
            finish()
            family.bytes(1, name.utf8)
            family.varint(3, kind.rawValue)
            last = next
        }
        // A series key is already encoded as the repeated protobuf field `label`.
        let labels = sample.labels.setting(Labels.metricName, to: "")
        family.message(4) { metric in
            metric.raw(labels.key)
            // Write an empty `instance` label if the series has none; otherwise the scraping client would add its own.
            if labels.value(of: "instance") == nil {
                metric.message(1) { $0.bytes(1, "instance".utf8) }
            }
            switch sample.value {
            case .float(let value): metric.message(5) { $0.double(1, value) }
            case .histogram(let value): metric.message(7) { Self.write(value, to: &$0) }
            }
            metric.varint(6, UInt64(bitPattern: sample.timestamp))
        }
    }

    /// Appends the family that is being written to the output, with its length prefix.
    mutating func finish() {
        guard last != nil else { return }
        var length: [UInt8] = []
        length.appendVarint(UInt64(family.bytes.count))
        bytes.writeBytes(length)
        bytes.writeBytes(family.bytes)
        family.removeAll()
        last = nil
    }

    private static func write(_ histogram: Histogram, to message: inout MessageWriter) {
        message.double(4, histogram.count)
        message.double(2, histogram.sum)
        guard !histogram.usesCustomBounds else {
            for (bound, count) in histogram.cumulativeCounts {
                message.message(3) { bucket in
                    bucket.double(4, count)
                    bucket.double(2, bound)
                }
            }
            return
        }
        message.signedVarint(5, Int64(histogram.schema))
        message.double(6, histogram.zeroThreshold)
        message.double(8, histogram.zeroCount)
        write(histogram.negative, spans: 9, counts: 11, to: &message)
        write(histogram.positive, spans: 12, counts: 14, to: &message)
        // Write an empty span, so that clients can distinguish a native histogram without buckets from a classic
        // histogram.
        if histogram.positive.isEmpty { message.message(12) { _ in } }
    }

    private static func write(
        _ buckets: Histogram.Buckets,
        spans: UInt64,
        counts: UInt64,
        to message: inout MessageWriter
    ) {
        for span in buckets.spans {
            message.message(spans) {
                $0.signedVarint(1, Int64(span.offset))
                $0.varint(2, UInt64(span.length))
            }
        }
        for count in buckets.counts { message.double(counts, count) }
    }
}
