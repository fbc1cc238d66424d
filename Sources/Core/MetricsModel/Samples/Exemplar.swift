/// An example of the events that a sample counts, with its value, its time and labels such as a trace ID.
///
/// Two exemplars are equal if they have the same labels, the same time and the same value, bit for bit.
public struct Exemplar: Sendable, Hashable {
    /// The exemplar's labels; not empty.
    ///
    /// Names and values together have at most ``maximumLabelLength`` characters.
    public var labels: Labels
    /// Milliseconds since the Unix epoch.
    public var timestamp: Int64
    public var value: Double

    /// The maximum number of UTF-8 characters in all label names and values together (OpenMetrics 1.0, "Exemplars").
    public static let maximumLabelLength = 128
    /// The maximum size in bytes of the encoded labels.
    ///
    /// It allows for 512 bytes of text, plus less than 8 bytes of overhead for each of at most 64 labels.
    public static let maximumKeySize = 1024

    public init(labels: Labels, timestamp: Int64, value: Double) {
        self.labels = labels
        self.timestamp = timestamp
        self.value = value
    }

    /// Whether there are labels, and they are not too long.
    public var isStorable: Bool {
        !labels.isEmpty && labels.key.count <= Self.maximumKeySize
            && Self.length(of: labels) <= Self.maximumLabelLength
    }

    /// The number of UTF-8 characters in all names and values.
    ///
    /// The text is not validated: every byte counts as a character, except for UTF-8 continuation bytes.
    public static func length(of labels: Labels) -> Int {
        var length = 0
        labels.visitLabels { name, value in
            for byte in name where byte & 0xc0 != 0x80 { length += 1 }
            for byte in value where byte & 0xc0 != 0x80 { length += 1 }
        }
        return length
    }

    public static func == (left: Exemplar, right: Exemplar) -> Bool {
        left.timestamp == right.timestamp && left.value.bitPattern == right.value.bitPattern
            && left.labels == right.labels
    }

    public func hash(into hasher: inout Hasher) {
        hasher.combine(timestamp)
        hasher.combine(value.bitPattern)
        hasher.combine(labels)
    }
}

extension Exemplar: Comparable {
    /// The order of a series' exemplars: by time, then value, then labels.
    public static func < (left: Exemplar, right: Exemplar) -> Bool {
        if left.timestamp != right.timestamp { return left.timestamp < right.timestamp }
        if left.value.bitPattern != right.value.bitPattern {
            return left.value.isTotallyOrdered(belowOrEqualTo: right.value)
        }
        return left.labels < right.labels
    }
}

extension Exemplar {
    /// Merges the exemplars of one series from several sources: sorted, without duplicates.
    public static func merge(_ lists: some Sequence<[Exemplar]>) -> [Exemplar] {
        let filled = lists.filter { !$0.isEmpty }
        guard let first = filled.first else { return [] }
        var merged = filled.count == 1 ? first : Array(filled.joined())
        if zip(merged, merged.dropFirst()).contains(where: { !($0 < $1) }) {
            merged.sort()
            var kept: [Exemplar] = []
            kept.reserveCapacity(merged.count)
            for exemplar in merged where kept.last != exemplar { kept.append(exemplar) }
            merged = kept
        }
        return merged
    }
}
