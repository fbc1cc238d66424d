import MetricsModel
import TestSupport
import Testing

@testable import WriteAheadLog

@Suite struct LogRecordTests {
    @Test func `a batch of samples reads back as it was written`() throws {
        let acme = try TenantID("acme")
        let labels = Labels([("__name__", "up"), ("job", "node")])
        let fingerprint = Fingerprint(seed: TenantSeed(acme), labels: labels)
        var encoder = LogRecordEncoder()
        labels.key.withUnsafeBufferPointer {
            encoder.define(.max, fingerprint: fingerprint, key: $0)
        }
        encoder.add(reference: .max, timestamp: .max, value: StaleMarker.value)
        encoder.add(reference: 0, timestamp: .min, value: -0.0)
        let record = try decode(encoder.finish(tenant: acme))
        let expected = LoggedSamples(
            tenant: acme,
            definitions: [
                SeriesDefinition(
                    reference: .max,
                    fingerprint: fingerprint,
                    key: 0..<labels.key.count
                )
            ],
            keys: labels.key,
            references: [.max, 0],
            timestamps: [.max, .min],
            values: [StaleMarker.value, -0.0]
        )
        #expect(record == .samples(expected))
        #expect(encoder.isEmpty)
    }

    @Test func `a record with an invalid series key is damaged`() throws {
        var encoder = LogRecordEncoder()
        // All labels are there, but in the wrong order.
        let key = Labels([("b", "1")]).key + Labels([("a", "1")]).key
        key.withUnsafeBufferPointer {
            encoder.define(1, fingerprint: Fingerprint(high: 1, low: 2), key: $0)
        }
        encoder.add(reference: 1, timestamp: 1, value: 1)
        let bytes = encoder.finish(tenant: .anonymous)
        let error = #expect(throws: LogRecordError.self) { try decode(bytes) }
        guard case .invalidSeriesKey(.notSorted("a"), _)? = error else {
            Issue.record("\(String(describing: error))")
            return
        }
    }

    @Test func `keys are stored without what they share with the key before`() throws {
        let series = (0..<500).map { number in
            Labels([
                ("__name__", "istio_requests_total"), ("pod", "shop-7c9f8b-\(number)"),
                ("zone", "eu-west-\(number % 3)"),
            ])
        }
        var encoder = LogRecordEncoder()
        for (number, labels) in series.enumerated() {
            labels.key.withUnsafeBufferPointer {
                encoder.define(UInt32(number), fingerprint: Fingerprint(high: 1, low: 2), key: $0)
            }
        }
        #expect(encoder.definitionsSize < 500 * 45)
        guard case .samples(let samples) = try decode(encoder.finish(tenant: .anonymous)) else {
            Issue.record("no record with samples")
            return
        }
        #expect(samples.definitions.map { Array(samples.keys[$0.key]) } == series.map(\.key))
    }

    @Test func `the keys of a damaged record take little memory`() throws {
        // Each series repeats a key of a megabyte.
        let key = Labels([("a", String(repeating: "x", count: 1 << 20))]).key
        var bytes: [UInt8] = [RecordLayout.head(.samples), 9] + Array("anonymous".utf8)
        bytes.appendVarint(1000)
        for number in 0..<1000 as Range<UInt64> {
            bytes.appendVarint(number)
            bytes.appendFixed(number)
            bytes.appendFixed(number)
            bytes.appendVarint(number == 0 ? 0 : UInt64(key.count))
            bytes.appendVarint(0)
            bytes.appendVarint(number == 0 ? UInt64(key.count) : 0)
            if number == 0 { bytes += key }
        }
        let error = #expect(throws: LogRecordError.self) { try decode(bytes) }
        guard case .countTooLarge? = error else {
            Issue.record("\(String(describing: error))")
            return
        }
    }

    @Test func `an encoder starts each record without old data`() throws {
        var encoder = LogRecordEncoder()
        for index in 0..<5000 {
            encoder.add(reference: UInt32(index), timestamp: Int64(index), value: Double(index))
        }
        encoder.reset()
        #expect(encoder.isEmpty)
        encoder.add(reference: 3, timestamp: 10, value: 1)
        var fresh = LogRecordEncoder()
        fresh.add(reference: 3, timestamp: 10, value: 1)
        #expect(encoder.finish(tenant: .anonymous) == fresh.finish(tenant: .anonymous))
    }

    @Test func `samples of a scrape take few bytes`() throws {
        func size(_ value: (Int) -> Double) -> Int {
            var encoder = LogRecordEncoder()
            for index in 0..<2000 {
                encoder.add(
                    reference: UInt32(index * 3),
                    timestamp: 1_700_000_000_000,
                    value: value(index)
                )
            }
            return encoder.finish(tenant: .anonymous).count
        }
        // The three cases imitate histogram bucket counts, counter values, and floats that need full precision.
        #expect(size { Double($0 / 10 * 50_000) } <= 2000 + 40)
        #expect(size { Double($0 * 7919 % 65_536) } <= 7000 + 40)
        #expect(size { _ in 0.1 } <= 17_000 + 40)
    }

    @Test(arguments: 1...50 as ClosedRange<UInt64>)
    func `samples of every size read back as they were written`(seed: UInt64) throws {
        var random = SeededGenerator(seed: seed)
        var encoder = LogRecordEncoder()
        var expected = LoggedSamples(
            tenant: .anonymous,
            definitions: [],
            keys: [],
            references: [],
            timestamps: [],
            values: []
        )
        for _ in 0..<Int.random(in: 0...300, using: &random) {
            let isNear = Int.random(in: 0..<8, using: &random) > 0
            let reference =
                isNear
                ? (expected.references.last ?? 0) &+ 1
                : UInt32.random(in: 0 ... .max, using: &random)
            let timestamp =
                isNear ? expected.timestamps.last ?? 0 : Int64(bitPattern: random.next())
            // Numbers with any count of significant bytes, at either end of the eight bytes of a float.
            let bits = random.next() >> UInt64.random(in: 0..<64, using: &random)
            let value =
                switch Int.random(in: 0..<4, using: &random) {
                case 0: Double(Int64(bitPattern: bits))
                case 1: -Double(bits)
                case 2: Double(bitPattern: bits)
                default: Double(bitPattern: bits.byteSwapped)
                }
            expected.references.append(reference)
            expected.timestamps.append(timestamp)
            expected.values.append(value)
            encoder.add(reference: reference, timestamp: timestamp, value: value)
        }
        #expect(try decode(encoder.finish(tenant: .anonymous)) == .samples(expected))
    }

    @Test func `cuts read back as they were written`() throws {
        let begun = LogRecordEncoder.cutBegun(tenant: .anonymous, id: 9, before: -1)
        #expect(try decode(begun) == .cutBegun(tenant: .anonymous, id: 9, before: -1))
        let finished = LogRecordEncoder.cutFinished(tenant: .anonymous, id: .max)
        #expect(try decode(finished) == .cutFinished(tenant: .anonymous, id: .max))
    }

    @Test(arguments: [
        (bytes: [] as [UInt8], error: LogRecordError.truncated(offset: 0, needed: 1, available: 0)),
        ([0x41], .unsupportedVersion(4)),
        ([0x23], .unsupportedVersion(2)),
        ([0x1f], .unknownType(15)),
        ([0x13, 5, 65], .truncated(offset: 2, needed: 5, available: 1)),
        ([0x13, 0], .invalidTenant(.empty)),
        ([0x13, 1, 65], .truncated(offset: 3, needed: 1, available: 0)),
        ([0x13, 1, 65, 1, 1], .trailingBytes(count: 1, offset: 4)),
        ([0x11, 1, 65, 0xff, 0xff, 3], .countTooLarge(65535, offset: 3)),
        ([0x11, 1, 65, 0, 1], .countTooLarge(1, offset: 4)),
        ([0x11, 1, 65, 0, 1, 1, 0, 0, 0, 0, 0, 0, 0, 0, 0], .referenceOutOfRange(offset: 5)),
        ([0x21, 1, 65, 0, 3, 0], .countTooLarge(3, offset: 4)),
        ([0x21, 1, 65, 0, 1, 2, 0, 0], .referenceOutOfRange(offset: 5)),
        ([0x21, 1, 65, 0, 2, 5, 2, 0, 0], .countTooLarge(2, offset: 5)),
        ([0x21, 1, 65, 0, 1, 4, 0, 8], .truncated(offset: 8, needed: 1, available: 0)),
        (
            [0x21, 1, 65, 0, 1, 0x84] + [UInt8](repeating: 0xff, count: 8) + [7],
            .varintTooLong(offset: 5)
        ),
        (
            [0x13, 1, 65] + [UInt8](repeating: 0xff, count: 10),
            .varintTooLong(offset: 3)
        ),
    ])
    func `bytes that are not a record are refused`(bytes: [UInt8], error: LogRecordError) {
        #expect(throws: error) { try decode(bytes) }
    }

    @Test func `every truncation of a record is refused`() throws {
        let fixture = try SegmentFixture(number: 1, salt: 2)
        for record in fixture.records {
            for size in 0..<record.count {
                #expect(throws: LogRecordError.self) { try decode(Array(record[..<size])) }
            }
        }
    }

    private func decode(_ bytes: [UInt8]) throws -> LogRecord {
        try bytes.withUnsafeBytes { try LogRecord(decoding: $0) }
    }
}
