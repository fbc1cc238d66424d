internal import MetricsModel

/// Makes the series keys for the parts of a histogram or summary data point: its buckets or quantiles, its sum and its
/// count.
///
/// Each key is derived from the series key of the data point.
struct PartKeys: ~Copyable {
    /// The maximum number of bounds whose texts are remembered.
    private static let maximumKnownBounds = 4096

    private var point = Bytes.empty
    /// The byte range of the `__name__` label in the point's key; `name` is the value of that label.
    private var nameRange = 0..<0
    private var name = Bytes.empty
    /// The name of the label that holds the bound: `le` or `quantile`.
    ///
    /// `boundRange` is the byte range of that label in the point's key. If the key lacks the label, `boundRange` is an
    /// empty range at the position where the label must be inserted.
    private var boundName = Bytes.empty
    private var boundRange = 0..<0

    private var key = ByteBuffer()
    private var suffixed = ByteBuffer()
    /// The number of bytes in `key` before the bound label (`le` or `quantile`).
    private var prefixSize = 0

    /// The bounds of the previous point, which the next one usually has too.
    private var recentBounds: [(bits: UInt64, text: Bytes)] = []
    private var knownBounds: [UInt64: Bytes] = [:]
    private var texts = TextArena()

    /// - Parameter point: The canonical series key of the data point, including its metric name. The key must stay
    ///   valid until the next call of this method.
    mutating func begin(point: Bytes, boundName: StaticString) {
        self.point = point
        self.boundName = Bytes(boundName)
        boundRange = point.count..<point.count
        var cursor = LabelCursor(point)
        var start = 0
        while let label = cursor.next() {
            if label.name.equals("__name__") {
                (nameRange, name) = (start..<cursor.position, label.value)
            }
            let order = label.name.order(to: self.boundName)
            if order >= 0 {
                boundRange = start..<(order == 0 ? cursor.position : start)
                return
            }
            start = cursor.position
        }
    }

    /// Chooses the suffix of the metric name for the following keys.
    mutating func use(suffix: StaticString) {
        suffixed.removeAll()
        suffixed.append(name)
        suffixed.append(literal: suffix)
        key.removeAll()
        key.append(Bytes(rebasing: point[..<nameRange.lowerBound]))
        key.appendLabel(Bytes("__name__"), suffixed.bytes)
        key.append(Bytes(rebasing: point[nameRange.upperBound..<boundRange.lowerBound]))
        prefixSize = key.count
    }

    /// Returns the key of the `_sum` or `_count` series, valid until another key is built.
    mutating func key(suffix: StaticString) -> Bytes {
        use(suffix: suffix)
        key.append(Bytes(rebasing: point[boundRange.lowerBound...]))
        return key.bytes
    }

    /// Returns the key of a bucket or quantile series, valid until another key is built.
    ///
    /// - Parameter position: The index of the bound within the point.
    mutating func key(
        bound bits: UInt64,
        position: Int,
        budget: inout WorkBudget
    ) throws(Fault) -> Bytes {
        if position >= recentBounds.count || recentBounds[position].bits != bits {
            try remember(bits, at: position, budget: &budget)
        }
        key.truncate(to: prefixSize)
        key.appendLabel(boundName, recentBounds[position].text)
        key.append(Bytes(rebasing: point[boundRange.upperBound...]))
        return key.bytes
    }

    @inline(never)
    private mutating func remember(
        _ bits: UInt64,
        at position: Int,
        budget: inout WorkBudget
    ) throws(Fault) {
        var text = knownBounds[bits] ?? .empty
        if text.isEmpty {
            try budget.spend(WorkBudget.ofFormatting)
            text = texts.keep(string: FloatText.plain(Double(bitPattern: bits)))
            if knownBounds.count < Self.maximumKnownBounds { knownBounds[bits] = text }
        }
        if position == recentBounds.count {
            recentBounds.append((bits, text))
        } else {
            recentBounds[position] = (bits, text)
        }
    }
}
