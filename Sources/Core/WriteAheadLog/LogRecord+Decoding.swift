internal import MetricsModel

extension LogRecord {
    /// Decodes one record from untrusted bytes in the format that ``LogRecordEncoder`` writes.
    ///
    /// The decoded plain floats take at most forty times the input size, because each input byte can encode two
    /// samples, which take 20 bytes each in memory. Each series key is stored as its difference from the previous key,
    /// so the keys can together expand by up to `RecordLayout.maximumSharedSize` bytes.
    public init(decoding bytes: UnsafeRawBufferPointer) throws(LogRecordError) {
        var scanner = RecordScanner(bytes)
        let head = try scanner.byte()
        let version = head >> 4
        guard 1...RecordLayout.samplesVersion ~= version else { throw .unsupportedVersion(version) }
        guard let kind = RecordLayout.Kind(rawValue: head & 0x0f) else {
            throw .unknownType(head & 0x0f)
        }
        guard version <= kind.version else { throw .unsupportedVersion(version) }
        let tenant = try Self.tenant(&scanner)
        switch kind {
        case .samples:
            self = .samples(try LoggedSamples(tenant: tenant, version: version, &scanner))
        case .mixedSamples:
            var samples = try LoggedSamples(tenant: tenant, version: version, &scanner)
            try samples.readOthers(&scanner)
            self = .samples(samples)
        case .cutBegun:
            let id = try scanner.varint()
            self = .cutBegun(tenant: tenant, id: id, before: try scanner.signedVarint())
        case .cutFinished:
            self = .cutFinished(tenant: tenant, id: try scanner.varint())
        case .exemplars:
            self = .exemplars(tenant: tenant, try scanner.exemplars())
        case .metadata:
            self = .metadata(tenant: tenant, try scanner.metadata())
        case .withdrawal:
            var samples = LoggedSamples(tenant: tenant)
            samples.withdrawn = try scanner.withdrawn()
            self = .samples(samples)
        case .removal:
            var samples = LoggedSamples(tenant: tenant)
            samples.removal = try scanner.removal()
            self = .samples(samples)
        }
        try scanner.finish()
    }

    private static func tenant(_ scanner: inout RecordScanner) throws(LogRecordError) -> TenantID {
        let name = try scanner.lengthPrefixed()
        do throws(TenantError) {
            return try TenantID(String(decoding: name, as: UTF8.self))
        } catch {
            throw .invalidTenant(error)
        }
    }
}

extension LoggedSamples {
    /// Creates a batch without series definitions or samples.
    fileprivate init(tenant: TenantID) {
        self.init(
            tenant: tenant,
            definitions: [],
            keys: [],
            references: [],
            timestamps: [],
            values: []
        )
    }

    /// Reads the series definitions and the samples of a record.
    ///
    /// Counts are checked against the number of bytes before memory is allocated.
    fileprivate init(
        tenant: TenantID,
        version: UInt8,
        _ scanner: inout RecordScanner
    ) throws(LogRecordError) {
        self.init(tenant: tenant)
        try readDefinitions(&scanner, version: version)
        if version == 1 { try readRows(&scanner) } else { try readColumns(&scanner) }
    }

    private mutating func readDefinitions(
        _ scanner: inout RecordScanner,
        version: UInt8
    ) throws(LogRecordError) {
        let count = try scanner.count(minimumSize: RecordLayout.minimumDefinitionSize)
        definitions.reserveCapacity(count)
        var key: [UInt8] = []
        var sharedSize = 0
        for _ in 0..<count {
            let offset = scanner.offset
            guard let reference = UInt32(exactly: try scanner.varint()) else {
                throw .referenceOutOfRange(offset: offset)
            }
            let high = try scanner.fixed64()
            let low = try scanner.fixed64()
            let start = keys.count
            if version < 3 {
                key.replaceSubrange(key.indices, with: try scanner.lengthPrefixed())
            } else {
                sharedSize += try scanner.keyDifference(applyingTo: &key)
                guard sharedSize <= RecordLayout.maximumSharedSize else {
                    throw .countTooLarge(UInt64(sharedSize), offset: offset)
                }
            }
            do throws(LabelsError) {
                try key.withUnsafeBufferPointer { (key) throws(LabelsError) in
                    try Labels.validate(key)
                }
            } catch {
                throw .invalidSeriesKey(error, offset: offset)
            }
            keys.append(contentsOf: key)
            definitions.append(
                SeriesDefinition(
                    reference: reference,
                    fingerprint: Fingerprint(high: high, low: low),
                    key: start..<keys.count
                )
            )
        }
    }

    private mutating func readColumns(_ scanner: inout RecordScanner) throws(LogRecordError) {
        let start = scanner.offset
        let announced = try scanner.varint()
        // Each value takes at least half a byte, so the remaining bytes limit the number of samples.
        guard announced <= 2 * scanner.remaining else {
            throw .countTooLarge(announced, offset: start)
        }
        let count = Int(announced)
        references.reserveCapacity(count)
        timestamps.reserveCapacity(count)
        values.reserveCapacity(count)
        try scanner.steps(count) { (value, offset) throws(LogRecordError) in
            guard let reference = UInt32(exactly: value) else {
                throw .referenceOutOfRange(offset: offset)
            }
            references.append(reference)
        }
        try scanner.steps(count) { value, _ in timestamps.append(value) }
        try scanner.floats(count, into: &values)
    }

    /// Reads the samples of a record of version 1.
    private mutating func readRows(_ scanner: inout RecordScanner) throws(LogRecordError) {
        let count = try scanner.count(minimumSize: RecordLayout.minimumSampleSize)
        references.reserveCapacity(count)
        timestamps.reserveCapacity(count)
        values.reserveCapacity(count)
        var samplePosition = SamplePosition()
        for _ in 0..<count {
            try samplePosition.advance(&scanner)
            references.append(samplePosition.reference)
            timestamps.append(samplePosition.timestamp)
            values.append(Double(bitPattern: try scanner.fixed64()))
        }
    }

    fileprivate mutating func readOthers(
        _ scanner: inout RecordScanner
    ) throws(LogRecordError) {
        let count = try scanner.count(minimumSize: RecordLayout.minimumOtherSize)
        others.reserveCapacity(count)
        var samplePosition = SamplePosition()
        for _ in 0..<count {
            try samplePosition.advance(&scanner)
            let kindOffset = scanner.offset
            let kind = try scanner.byte()
            guard kind & ~RecordLayout.OtherKind.known == 0 else {
                throw .unknownSampleKind(kind, offset: kindOffset)
            }
            let hasStart = kind & RecordLayout.OtherKind.hasStart != 0
            let start = hasStart ? samplePosition.timestamp &- (try scanner.signedVarint()) : 0
            let isHistogram = kind & RecordLayout.OtherKind.isHistogram != 0
            others.append(
                LoggedSample(
                    reference: samplePosition.reference,
                    timestamp: samplePosition.timestamp,
                    start: start,
                    value: isHistogram
                        ? .histogram(try scanner.histogram())
                        : .float(Double(bitPattern: try scanner.fixed64()))
                )
            )
        }
    }
}

/// The series reference and timestamp of the current sample, which a record stores as differences from the previous
/// sample.
private struct SamplePosition {
    private(set) var reference: UInt32 = 0
    private(set) var timestamp: Int64 = 0

    @inline(__always)
    mutating func advance(_ scanner: inout RecordScanner) throws(LogRecordError) {
        let offset = scanner.offset
        guard let next = UInt32(exactly: Int64(reference) &+ (try scanner.signedVarint())) else {
            throw .referenceOutOfRange(offset: offset)
        }
        reference = next
        timestamp &+= try scanner.signedVarint()
    }
}
