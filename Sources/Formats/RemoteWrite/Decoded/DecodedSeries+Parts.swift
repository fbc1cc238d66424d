package import MetricsModel

/// A subset of a request's rows, with the indexes of the entries that belong to them.
package struct RequestPart: Sendable {
    fileprivate var rows: [(number: Int, firstHistogram: Int)] = []
    fileprivate var exemplars: [(number: Int, row: Int)] = []
    fileprivate var metadata: [Int] = []
    /// Whether this is the first part, which also gets the data that belongs to no row.
    fileprivate var isFirst = false
    /// The number of float and native histogram samples.
    package fileprivate(set) var sampleCount = 0
    /// The approximate size in bytes of a copy of this part.
    package fileprivate(set) var size = 0

    package var exemplarCount: Int { exemplars.count }
    package var metadataCount: Int { metadata.count }
}

/// Dividing a request by the value of a label.
extension DecodedSeries {
    /// Divides the rows into parts by the value of a label.
    ///
    /// Part 0 gets the rows without the label, and the metadata that matches no row.
    ///
    /// - Parameter choose: Returns the part for a label value: the index of an existing part, or the next unused index.
    ///   It is called once per value.
    package mutating func divide(
        by label: String,
        seed: TenantSeed,
        maximumLabels: Int,
        choose: (String) -> Int
    ) -> [RequestPart] {
        let names = LabelNameSet([label])
        var (parts, chosen) = ([RequestPart(isFirst: true)], [Fingerprint: Int]())
        var owners = MetadataOwners(metadata, seed: seed)
        var (histogram, exemplar) = (0, 0)
        for row in rows.indices {
            // Ignore the error here, because a row with invalid labels is refused later, with a reason for the client.
            _ = try? canonicalise(row: row, maximumLabels: maximumLabels)
            let part = withKey(ofRow: row) { key in
                var part = 0
                if let value = Self.value(of: names, in: key) {
                    let hash = Fingerprint(seed: seed, key: value)
                    part = chosen[hash] ?? choose(String(decoding: value, as: UTF8.self))
                    chosen[hash] = part
                }
                if let name = Self.value(of: .metricName, in: key) { owners.note(name, in: part) }
                return part
            }
            if part == parts.count { parts.append(RequestPart()) }
            while exemplar < exemplars.count, exemplars[exemplar].row == row {
                parts[part].exemplars.append((exemplar, parts[part].rows.count))
                exemplar += 1
            }
            let count = sampleRange(ofRow: row).count + Int(rows[row].histogramCount)
            parts[part].rows.append((row, histogram))
            parts[part].sampleCount += count
            parts[part].size += Int(rows[row].keySize) + 24 * count
            histogram += Int(rows[row].histogramCount)
        }
        for (entry, found) in owners.parts.enumerated() {
            for part in found.isEmpty ? [0] : found { parts[part].metadata.append(entry) }
        }
        return parts
    }

    /// Copies a part into a request of its own.
    package func copy(_ part: RequestPart) -> DecodedSeries {
        var result = DecodedSeries()
        for (row, first) in part.rows {
            let (samples, count) = (sampleRange(ofRow: row), Int(rows[row].histogramCount))
            result.columns.timestamps += timestamps[samples]
            result.columns.values += values[samples]
            if !startTimestamps.isEmpty {
                result.columns.startTimestamps += startTimestamps[samples]
            }
            for index in first..<first + count { result.messages.append(histograms[index]) }
            withKey(ofRow: row) { result.appendRow(key: $0, histogramCount: count) }
        }
        for (number, row) in part.exemplars {
            result.messages.exemplars.append(
                DecodedExemplar(row: row, content: exemplars[number].content)
            )
        }
        for number in part.metadata { result.messages.metadata.append(metadata[number]) }
        result.messages.exemplarCount = part.exemplars.count
        result.messages.metadataCount = part.metadata.count
        result.messages.forbidsMixedSeries = forbidsMixedSeries
        guard part.isFirst else { return result }
        result.messages.exemplarCount += exemplarCount - exemplars.count
        result.messages.metadataCount += droppedMetadataCount
        result.messages.droppedMetadataCount = droppedMetadataCount
        result.messages.unreadable = unreadable
        return result
    }

    private static func value(
        of names: LabelNameSet,
        in key: UnsafeRawBufferPointer
    ) -> UnsafeRawBufferPointer? {
        var cursor = LabelCursor(key.assumingMemoryBound(to: UInt8.self))
        while let (name, value) = cursor.next() {
            if names.contains(name) { return UnsafeRawBufferPointer(value) }
        }
        return nil
    }
}

/// Finds, for each metadata entry, the request parts that contain series of its metric.
private struct MetadataOwners {
    private(set) var parts: [Set<Int>]
    /// The index of the last metadata entry for each metric name, keyed by the hash of the name.
    private var entries: [Fingerprint: Int] = [:]
    private let seed: TenantSeed

    init(_ metadata: [Result<MetricMetadata, MetadataFault>], seed: TenantSeed) {
        (parts, self.seed) = (Array(repeating: [], count: metadata.count), seed)
        for case (let number, .success(let entry)) in metadata.enumerated() {
            let hash = Array(entry.name.utf8).withUnsafeBytes { Fingerprint(seed: seed, key: $0) }
            entries[hash] = number
        }
    }

    /// Records that `part` contains a series of the metric `name`.
    ///
    /// - Parameter name: The metric name of the series, which may have a suffix such as `_bucket`.
    mutating func note(_ name: UnsafeRawBufferPointer, in part: Int) {
        guard !entries.isEmpty else { return }
        let stem = UnsafeRawBufferPointer(
            rebasing: name[..<(name.lastIndex(of: UInt8(ascii: "_")) ?? 0)]
        )
        guard
            let entry = entries[Fingerprint(seed: seed, key: name)]
                ?? entries[Fingerprint(seed: seed, key: stem)]
        else { return }
        parts[entry].insert(part)
    }
}
