import MetricsModel
import Testing
import WriteAheadLog

@Suite struct LoggedRemovalTests {
    private static let removal = LoggedRemoval(
        series: [Fingerprint(high: 1, low: 2)],
        exemplars: [
            .init(series: Fingerprint(high: 3, low: 4), range: TimeRange(start: -1, end: 5))
        ],
        metadata: ["up"]
    )

    /// The record as the description of the format has it; these bytes never change.
    private static let bytes: [UInt8] = [
        0x17, 1, 0x61,
        1, 1, 0, 0, 0, 0, 0, 0, 0, 2, 0, 0, 0, 0, 0, 0, 0,
        1, 3, 0, 0, 0, 0, 0, 0, 0, 4, 0, 0, 0, 0, 0, 0, 0, 1, 10,
        1, 2, 0x75, 0x70,
    ]

    @Test func `a removal has the documented bytes, and is read from them`() throws {
        let tenant = try TenantID("a")
        #expect(LogRecordEncoder.removal(Self.removal, tenant: tenant) == Self.bytes)
        var expected = LoggedSamples(
            tenant: tenant,
            definitions: [],
            keys: [],
            references: [],
            timestamps: [],
            values: []
        )
        expected.removal = Self.removal
        #expect(
            try Self.bytes.withUnsafeBytes { try LogRecord(decoding: $0) } == .samples(expected)
        )
    }

    @Test func `a removal that is cut off is an error`() {
        for count in Self.bytes.indices {
            #expect(throws: LogRecordError.self) {
                try Self.bytes.prefix(count).withUnsafeBytes { try LogRecord(decoding: $0) }
            }
        }
    }
}
