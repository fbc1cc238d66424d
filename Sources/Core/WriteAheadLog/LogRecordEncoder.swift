public import MetricsModel

/// Encodes log records.
///
/// One encoder can encode any number of batches, one after the other.
///
/// The encoder reuses its buffers: adding a sample does not allocate, and finishing a record allocates once.
public struct LogRecordEncoder: Sendable {
    private var definitions: [UInt8] = []
    private var definitionCount: UInt64 = 0
    /// The key of the last definition.
    private var latestKey: [UInt8] = []
    /// The total number of bytes that this record omits from its series keys, because each key shares them with the
    /// previous key.
    private var sharedSize = 0
    private var sampleCount: UInt64 = 0
    private var references = StepBytes()
    private var timestamps = StepBytes()
    private var values = ValueBytes()
    private var others = OtherSampleBytes()

    public init() {}

    /// Whether nothing was added since the last record.
    public var isEmpty: Bool {
        definitionCount == 0 && sampleCount == 0 && others.count == 0
    }

    /// The size of the record so far in bytes, excluding the tenant's name and a few dozen bytes of overhead.
    public var size: Int {
        definitions.count + references.size + timestamps.size + values.size + others.bytes.count
    }

    /// The size in bytes of the series definitions that were added to the record.
    public var definitionsSize: Int { definitions.count }

    /// Defines which series a reference stands for in the rest of the segment.
    public mutating func define(
        _ reference: UInt32,
        fingerprint: Fingerprint,
        key: UnsafeBufferPointer<UInt8>
    ) {
        definitions.appendVarint(UInt64(reference))
        definitions.appendFixed(fingerprint.high)
        definitions.appendFixed(fingerprint.low)
        let key = UnsafeRawBufferPointer(key)
        if sharedSize > RecordLayout.maximumSharedSize - key.count { latestKey = [] }
        let shared = latestKey.withUnsafeBytes { KeyDifference(key, after: $0) }
        let rest = UnsafeRawBufferPointer(rebasing: key[shared.prefix..<key.count - shared.suffix])
        definitions.appendVarint(UInt64(shared.prefix))
        definitions.appendVarint(UInt64(shared.suffix))
        definitions.appendVarint(UInt64(rest.count))
        definitions.append(contentsOf: rest)
        definitionCount += 1
        sharedSize += shared.prefix + shared.suffix
        latestKey.replaceSubrange(latestKey.indices, with: key)
    }

    /// Adds a sample.
    ///
    /// Its series must already be defined, either in this record or in an earlier record of the segment.
    public mutating func add(reference: UInt32, timestamp: Int64, value: Double) {
        references.add(CollectionOfOne(reference))
        timestamps.add(CollectionOfOne(timestamp))
        values.add(CollectionOfOne(value))
        sampleCount += 1
    }

    /// Adds samples from columns of the same length.
    package mutating func add(
        references: ArraySlice<UInt32>,
        timestamps: ArraySlice<Int64>,
        values: ArraySlice<Double>
    ) {
        precondition(references.count == values.count && timestamps.count == values.count)
        references.withUnsafeBufferPointer { self.references.add($0) }
        timestamps.withUnsafeBufferPointer { self.timestamps.add($0) }
        values.withUnsafeBufferPointer { self.values.add($0) }
        sampleCount += UInt64(values.count)
    }

    /// Adds a float with a start timestamp.
    ///
    /// Its series must already be defined, either in this record or in an earlier record of the segment.
    ///
    /// - Parameter start: The start timestamp in milliseconds; 0 if unknown.
    public mutating func add(reference: UInt32, timestamp: Int64, value: Double, start: Int64) {
        guard start != 0 else {
            add(reference: reference, timestamp: timestamp, value: value)
            return
        }
        others.begin(reference, timestamp, start: start, isHistogram: false)
        others.bytes.appendFixed(value.bitPattern)
    }

    /// Adds a histogram.
    ///
    /// Its series must already be defined, either in this record or in an earlier record of the segment.
    ///
    /// - Precondition: The histogram is ``Histogram/isStorable``.
    public mutating func add(
        reference: UInt32,
        timestamp: Int64,
        histogram: Histogram,
        start: Int64
    ) {
        others.begin(reference, timestamp, start: start, isHistogram: true)
        HistogramBytes.append(histogram, to: &others.bytes)
    }

    /// Returns the record with everything that was added, and begins the next one.
    public mutating func finish(tenant: TenantID) -> [UInt8] {
        let kind: RecordLayout.Kind = others.count == 0 ? .samples : .mixedSamples
        var record = Self.start(kind, tenant: tenant, capacity: size + 80)
        record.appendVarint(definitionCount)
        record.append(contentsOf: definitions)
        record.appendVarint(sampleCount)
        references.finish(into: &record)
        timestamps.finish(into: &record)
        values.finish(into: &record)
        if others.count > 0 {
            record.appendVarint(others.count)
            record.append(contentsOf: others.bytes)
        }
        reset()
        return record
    }

    /// Drops everything that was added since the last record.
    public mutating func reset() {
        definitions.removeAll(keepingCapacity: true)
        definitionCount = 0
        latestKey.removeAll(keepingCapacity: true)
        sharedSize = 0
        sampleCount = 0
        references.reset()
        timestamps.reset()
        values.reset()
        others.reset()
    }

    /// Encodes ``LogRecord/cutBegun(tenant:id:before:)``.
    public static func cutBegun(tenant: TenantID, id: UInt64, before: Int64) -> [UInt8] {
        var record = start(.cutBegun, tenant: tenant, capacity: 20)
        record.appendVarint(id)
        record.appendVarint(ZigZag.encode(before))
        return record
    }

    /// Encodes ``LogRecord/cutFinished(tenant:id:)``.
    public static func cutFinished(tenant: TenantID, id: UInt64) -> [UInt8] {
        var record = start(.cutFinished, tenant: tenant, capacity: 10)
        record.appendVarint(id)
        return record
    }

    static func start(
        _ kind: RecordLayout.Kind,
        tenant: TenantID,
        capacity: Int
    ) -> [UInt8] {
        var record: [UInt8] = []
        record.reserveCapacity(capacity + tenant.name.utf8.count + 3)
        record.append(RecordLayout.head(kind))
        record.appendVarint(UInt64(tenant.name.utf8.count))
        record.append(contentsOf: tenant.name.utf8)
        return record
    }
}
