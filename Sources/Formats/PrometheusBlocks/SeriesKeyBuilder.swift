internal import MetricsModel

/// Builds a series key from label names and values as Prometheus has stored them, reusing its buffer.
///
/// In old blocks, labels may be unsorted or have an empty value. A label with an empty value counts as absent.
struct SeriesKeyBuilder {
    private var key: [UInt8] = []

    /// The maximum size of a series key in bytes, which is far above any tenant's limits.
    ///
    /// The limit is needed because a few symbol references can expand to a huge key.
    static let maximumKeySize = 1 << 20

    mutating func begin() { key.removeAll(keepingCapacity: true) }

    /// - Parameter offset: The byte offset to report in errors.
    mutating func add(
        name: UnsafeBufferPointer<UInt8>,
        value: UnsafeBufferPointer<UInt8>,
        offset: Int
    ) throws(PrometheusFormatError) {
        guard key.count + name.count + value.count <= Self.maximumKeySize else {
            let reason = "the labels of a series have more than \(Self.maximumKeySize) bytes"
            throw PrometheusFormatError(reason, offset: offset)
        }
        if !value.isEmpty { SeriesKey.append(name: name, value: value, to: &key) }
    }

    mutating func finish(offset: Int) throws(PrometheusFormatError) -> Labels {
        if let labels = try? Labels(validating: key) { return labels }
        key = key.withUnsafeBufferPointer(Self.sorted)
        do {
            return try Labels(validating: key)
        } catch .duplicateName(let name) {
            throw PrometheusFormatError("a series has the label \"\(name)\" twice", offset: offset)
        } catch {
            throw PrometheusFormatError("a series has a label without a name", offset: offset)
        }
    }

    private static func sorted(_ key: UnsafeBufferPointer<UInt8>) -> [UInt8] {
        var cursor = LabelCursor(key)
        var labels: [(name: UnsafeBufferPointer<UInt8>, value: UnsafeBufferPointer<UInt8>)] = []
        while let label = cursor.next() { labels.append(label) }
        var sorted: [UInt8] = []
        for (name, value) in labels.sorted(by: { compareBytes($0.name, $1.name) < 0 }) {
            SeriesKey.append(name: name, value: value, to: &sorted)
        }
        return sorted
    }
}
