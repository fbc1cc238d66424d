public import ClusterInterface
internal import MetricsModel

/// Checks the labels of a series against the tenant's limits; called once for each new series.
public struct WriteValidation: Sendable {
    private let limits: WriteLimits
    private static let metricName = Array(Labels.metricName.utf8)
    /// The maximum number of bytes of a label name that a message quotes.
    private static let quotedLength = 100

    public init(limits: WriteLimits) { self.limits = limits }

    /// Checks a canonical series key; allocates nothing if the key is valid.
    ///
    /// Faults of the whole series (no metric name, too many labels) are reported first. If there are none, the first
    /// invalid label is reported.
    public func check(_ key: UnsafeRawBufferPointer) throws(SeriesFault) {
        var labelFault: SeriesFault?
        var hasMetricName = false
        var count = 0
        var size = 0
        let isASCII = key.reduce(0, |) < 0x80
        key.withMemoryRebound(to: UInt8.self) { bytes in
            var cursor = LabelCursor(bytes)
            while let (name, value) = cursor.next() {
                hasMetricName = hasMetricName || Self.isMetricName(name)
                count += 1
                size += name.count + value.count
                if labelFault == nil {
                    labelFault = fault(name: name, value: value, isASCII: isASCII)
                }
            }
        }
        guard hasMetricName else { throw .missingMetricName }
        guard count <= limits.maxLabelNamesPerSeries else {
            throw .tooManyLabelNames(count: count, limit: limits.maxLabelNamesPerSeries)
        }
        if let labelFault { throw labelFault }
        guard limits.maxLabelsSize == 0 || size <= limits.maxLabelsSize else {
            throw .labelsSizeExceeded(size: size, limit: limits.maxLabelsSize)
        }
    }

    private func fault(
        name: UnsafeBufferPointer<UInt8>,
        value: UnsafeBufferPointer<UInt8>,
        isASCII: Bool
    ) -> SeriesFault? {
        if name.count > limits.maxLabelNameLength {
            return .labelNameTooLong(
                name: Self.quoted(name),
                length: name.count,
                limit: limits.maxLabelNameLength
            )
        }
        if value.count > limits.maxLabelValueLength {
            return .labelValueTooLong(
                name: Self.quoted(name),
                length: value.count,
                limit: limits.maxLabelValueLength
            )
        }
        guard !isASCII else { return nil }
        if !Self.isUTF8(name) { return .labelNameInvalid(name: Self.quoted(name)) }
        guard !Self.isUTF8(value) else { return nil }
        return Self.isMetricName(name)
            ? .metricNameInvalid : .labelValueInvalid(name: Self.quoted(name))
    }

    private static func isMetricName(_ name: UnsafeBufferPointer<UInt8>) -> Bool {
        metricName.withUnsafeBufferPointer { compareBytes(name, $0) == 0 }
    }

    private static func isUTF8(_ text: UnsafeBufferPointer<UInt8>) -> Bool {
        (try? UTF8Span(validating: text.span)) != nil
    }

    private static func quoted(_ text: UnsafeBufferPointer<UInt8>) -> String {
        ShortText.prefix(of: String(decoding: text, as: UTF8.self), bytes: quotedLength)
    }
}
