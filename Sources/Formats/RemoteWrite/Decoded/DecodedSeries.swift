public import MetricsModel

/// The decoded series of one write request, independent of the protocol.
///
/// Each row is one series. It holds the series' label bytes, and the position of its samples in the columns. Label
/// bytes are encoded as in a remote-write 1.0 request. Most clients send label bytes that already are a valid series
/// key, so they can be hashed without a copy. ``canonicalise(row:maximumLabels:)`` turns all other label bytes into a
/// series key. The memory is reused for the next request.
public struct DecodedSeries: ~Copyable {
    public typealias Row = DecodedWriteRequest.Row

    /// The decompressed body, which holds the label bytes of the rows.
    ///
    /// Label bytes that were assembled or rewritten are in the ``SideBuffer`` instead.
    var received = ReusableBuffer()
    @usableFromInline var columns = DecodedWriteRequest()
    var messages = DecodedMessages()

    public init() {}
}

/// The columns.
extension DecodedSeries {
    @inlinable public var rows: [Row] { _read { yield columns.rows } }

    /// The timestamps of the float samples in milliseconds, ascending within a row.
    @inlinable public var timestamps: [Int64] { _read { yield columns.timestamps } }

    /// The values of the float samples, bit for bit as received.
    @inlinable public var values: [Double] { _read { yield columns.values } }

    /// The start timestamp of each float sample in milliseconds; 0 if unknown.
    ///
    /// A start timestamp is never after its sample, and never before 1970. The array is empty if no sample has one.
    @inlinable public var startTimestamps: [Int64] { _read { yield columns.startTimestamps } }

    /// The indexes of the row's samples in the columns.
    @inlinable
    public func sampleRange(ofRow row: Int) -> Range<Int> { columns.sampleRange(ofRow: row) }

    /// The native histograms of all rows, in the order of the rows.
    public var histograms: [DecodedHistogram] { _read { yield messages.histograms } }

    /// The exemplars of all rows, in the order of the rows; at most ``WriteRequestLimits/maximumExemplars``.
    public var exemplars: [DecodedExemplar] { _read { yield messages.exemplars } }

    /// The number of exemplars received, including those beyond the limit.
    public var exemplarCount: Int { messages.exemplarCount }

    /// The metadata entries; at most ``WriteRequestLimits/maximumMetadata``.
    public var metadata: [Result<MetricMetadata, MetadataFault>] {
        _read { yield messages.metadata }
    }

    /// The number of metadata entries received, including those beyond the limit.
    public var metadataCount: Int { messages.metadataCount }

    /// The number of metadata entries that were dropped because of the limit.
    public var droppedMetadataCount: Int { messages.droppedMetadataCount }

    /// The number of float and native histogram samples received.
    public var sampleCount: Int { columns.timestamps.count + messages.histograms.count }

    /// Whether the protocol forbids a series to have both floats and native histograms.
    public var forbidsMixedSeries: Bool { messages.forbidsMixedSeries }

    /// The size of the decompressed body in bytes.
    package var messageSize: Int { received.count }

    /// The approximate number of bytes of the decoded histograms, exemplars and metadata.
    package var entrySize: Int { messages.size }

    /// The size in bytes of the labels that were assembled or rewritten in the side buffer.
    public var sideSize: Int { columns.sideSize }

    /// The allocated capacity in bytes.
    public var capacity: Int { received.capacity + columns.capacity + messages.capacity }
}

/// The labels.
extension DecodedSeries {
    /// Calls `use` with the row's label bytes, which are its series key if they are canonical.
    public func withKey<Value>(
        ofRow row: Int,
        _ use: (UnsafeRawBufferPointer) -> Value
    ) -> Value {
        columns.withKey(ofRow: row, in: received.bytes, use)
    }

    /// Makes the row's label bytes a canonical series key.
    ///
    /// Sorts the labels, and removes empty ones and unknown fields. Two labels with the same name are an error, because
    /// the value would be ambiguous.
    ///
    /// - Parameter maximumLabels: More labels than this are an error.
    /// - Returns: Whether the key has changed, and with it the fingerprint.
    /// - Throws: ``SeriesKeyError``; the row is then unchanged.
    @discardableResult
    public mutating func canonicalise(
        row: Int,
        maximumLabels: Int
    ) throws(SeriesKeyError) -> Bool {
        try columns.canonicalise(row: row, in: received.bytes, maximumLabels: maximumLabels)
    }

    /// Replaces the labels of a row.
    public mutating func replaceKey(ofRow row: Int, with labels: Labels) {
        columns.replaceKey(ofRow: row, with: labels)
    }

    /// Removes the label `name` from all rows, in place.
    ///
    /// If a series has the label twice, both copies stay, and ``canonicalise(row:maximumLabels:)`` reports the
    /// duplicate. The label may also stay in a row that is not canonical: make that row canonical, and then call
    /// ``removeLabel(named:ofRow:)``.
    public mutating func removeLabel(named name: [UInt8]) {
        columns.removeLabel(named: name, from: &received)
    }

    /// Removes the label `name` from one row, in place.
    public mutating func removeLabel(named name: [UInt8], ofRow row: Int) {
        columns.removeLabel(named: name, ofRow: row, from: &received)
    }

    /// The values of some labels of a row, in the order of `names`.
    public func values(
        of names: [[UInt8]],
        ofRow row: Int
    ) -> [DecodedWriteRequest.LabelValue] {
        columns.values(of: names, ofRow: row, in: received.bytes)
    }
}
