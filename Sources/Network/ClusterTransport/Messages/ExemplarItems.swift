internal import ClusterInterface
internal import MetricsModel

extension SelectedExemplars: ListItem {
    static let listKind: UInt8 = 8
    /// The minimum size of an item in bytes: the fields for the labels' size, the exemplar count and the exemplars'
    /// size.
    static let leastSize = 12

    var encodedSize: Int { labels.encodedSize + 8 + exemplars.encoded.count }

    func write(into writer: inout RPCWriter) {
        labels.write(into: &writer)
        let bytes = exemplars.encoded
        writer.integer(UInt32(exemplars.count))
        writer.integer(UInt32(bytes.count))
        writer.bytes(bytes)
    }

    init(from reader: inout RPCReader) throws(RPCMessageError) {
        let labels = try Labels(from: &reader)
        let count = try reader.count(itemsOfAtLeast: ExemplarBytes.minimumSize)
        let size = Int(try reader.integer(UInt32.self))
        self.init(labels: labels, exemplars: try reader.exemplars(count, size: size))
    }

    /// Splits a series with many exemplars into several items with the same labels.
    ///
    /// Each item except the last is filled up to `size`, the size of one ``ListMessage`` of the response. No two of
    /// these items therefore end up in the same message, and the receiver only has to join the last item of one message
    /// with the first item of the next.
    func split(into size: Int) -> [SelectedExemplars] {
        var parts: [SelectedExemplars] = []
        var part = SelectedExemplars(labels: labels, exemplars: [])
        var bytes: [UInt8] = []
        for exemplar in exemplars {
            let before = bytes.count
            let base = part.exemplars.last?.timestamp ?? 0
            ExemplarBytes.append(exemplar, after: base, to: &bytes)
            if !part.exemplars.isEmpty, labels.encodedSize + 8 + bytes.count > size {
                parts.append(part)
                part.exemplars = []
                bytes.removeFirst(before)
            }
            part.exemplars.append(exemplar)
        }
        parts.append(part)
        return parts
    }

    mutating func join(_ next: SelectedExemplars) -> Bool {
        guard next.labels == labels else { return false }
        exemplars.append(contentsOf: next.exemplars)
        return true
    }
}

extension SeenMetadata: ListItem {
    static let listKind: UInt8 = 9
    /// The minimum size of an item in bytes: `lastSeen`, the entry count (always 1), the size field and the smallest
    /// entry.
    static let leastSize = 8 + 8 + MetadataBytes.minimumSize

    var encodedSize: Int { 8 + MetadataEntries([metadata]).size }

    func write(into writer: inout RPCWriter) {
        writer.integer(lastSeen)
        MetadataEntries([metadata]).write(into: &writer)
    }

    init(from reader: inout RPCReader) throws(RPCMessageError) {
        let lastSeen = try reader.integer(Int64.self)
        let entries = try MetadataEntries.read(from: &reader)
        guard let entry = entries.first, entries.count == 1 else {
            throw .invalidField("metadata", found: UInt64(entries.count))
        }
        self.init(entry, lastSeen: lastSeen)
    }
}
