internal import MetricsModel

/// The series that a metadata message of a 2.0 request belongs to.
struct MetadataOwner: Sendable, Equatable {
    /// The number of the symbol that holds the series' metric name, or ``noName``.
    var name: UInt32
    /// Whether the series has native histograms, in which case its name has no suffix such as `_bucket` to remove.
    var isOfHistograms: Bool

    static let noName = UInt32.max
}

extension DecodedWriteRequest {
    /// Assembles the label bytes of the current series in the side buffer.
    ///
    /// - Parameter position: The position of the series, for errors.
    /// - Returns: The byte range of the key; offsets in the side buffer start at `bodySize`.
    @inline(__always)
    mutating func appendKey(
        in body: UnsafeRawBufferPointer,
        limits: WriteRequestLimits,
        at position: Int
    ) throws(WireError) -> Range<Int> {
        guard references.count & 1 == 0 else {
            throw WireError(.oddReferenceCount(references.count), at: position)
        }
        let limit = min(limits.maximumKeyBytes, Self.maximumBodySize)
        let size = symbols.keySize(of: references)
        guard size <= limit - sideBuffer.count else {
            throw WireError(.keysTooLarge(limit: limit), at: position)
        }
        let start = bodySize + sideBuffer.count
        symbols.appendKey(of: references, size: size, in: body, to: &sideBuffer)
        return start..<start + size
    }

    /// Records the metadata of the current series, unless it equals the last recorded metadata of the same metric.
    ///
    /// All series of a metric repeat its metadata, usually one after the other. Comparing only with the metric's last
    /// entry therefore finds most repetitions, at a constant cost per series.
    mutating func noteSeriesMetadata(
        _ range: Range<Int>,
        in body: UnsafeRawBufferPointer,
        isOfHistograms: Bool,
        limit: Int
    ) {
        var owner = MetadataOwner(name: MetadataOwner.noName, isOfHistograms: isOfHistograms)
        for index in stride(from: 0, to: references.count - 1, by: 2)
        where symbols.isMetricName(references[index], in: body) {
            owner.name = references[index + 1]
            break
        }
        guard owner.name != MetadataOwner.noName else {
            note(range, owner, limit: limit)
            return
        }
        if lastMetadata.isEmpty {
            lastMetadata.append(contentsOf: repeatElement(0, count: symbols.count))
        }
        let last = Int(lastMetadata[Int(owner.name)])
        if last > 0, metadataOwners[last - 1] == owner,
            body[metadataMessages[last - 1]].elementsEqual(body[range])
        {
            return
        }
        note(range, owner, limit: limit)
        lastMetadata[Int(owner.name)] = UInt32(metadataMessages.count)
    }

    private mutating func note(_ range: Range<Int>, _ owner: MetadataOwner, limit: Int) {
        if metadataCount < limit { metadataOwners.append(owner) }
        noteMetadata(range, limit: limit)
    }
}
