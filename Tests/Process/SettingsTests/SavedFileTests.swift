import ClusterInterface
import Foundation
import MetricsModel
import Testing

@testable import ConfigurationText
@testable import Limits
@testable import Settings

/// The configuration and the overrides file as people and their editors save them.
@Suite struct SavedFileTests {
    private static let encodings: [(String.Encoding, [UInt8])] = [
        (.utf8, []), (.utf8, [0xEF, 0xBB, 0xBF]), (.utf16LittleEndian, [0xFF, 0xFE]),
        (.utf16BigEndian, [0xFE, 0xFF]),
    ]

    /// The bytes of a text with the line ends of Linux and of Windows, in all encodings.
    private static func files(of text: String) throws -> [[UInt8]] {
        var files: [[UInt8]] = []
        for text in [text, text.replacingOccurrences(of: "\n", with: "\r\n")] {
            for (encoding, mark) in encodings {
                let data = try #require(text.data(using: encoding))
                files.append(mark + [UInt8](data))
            }
        }
        return files
    }

    @Test func `the configuration is read in UTF-8 and UTF-16, and with words in any case`() throws
    {
        let text = """
            limits:
              acceptHaSamples: TRUE
              promqlFeatures: [PromQL-Duration-Expr]
              ingestionRateStrategy: Local
            telemetry:
              logLevel: INFO
              logFormat: Json
            ingester:
              walSync: "Interval"

            """
        for bytes in try Self.files(of: text) {
            let settings = try withFile("") { path in
                try Data(bytes).write(to: URL(fileURLWithPath: path))
                return try load(.engram, ["--config", path]).settings
            }
            #expect(settings.limits.acceptHASamples && !settings.limits.sharesIngestionRate)
            #expect(settings.limits.promqlFeatures == ["promql-duration-expr"])
            #expect("\(settings.telemetry.logLevel)" == "info")
        }
    }

    @Test func `the overrides file is read in UTF-8 and UTF-16, and with words in any case`() throws
    {
        for bytes in try Self.files(of: "overrides:\n  a:\n    accept_ha_samples: True\n") {
            let overrides = try TenantOverrides(
                path: "FILE",
                bytes: bytes,
                defaults: TenantLimits(),
                executable: .engram
            )
            #expect(overrides.limits["a"]?.acceptHASamples == true)
        }
    }

    @Test func `a file in another encoding is refused with the place of the first wrong byte`()
        throws
    {
        let error = #expect(throws: ConfigurationError.self) {
            try ConfigurationFile(path: "FILE", bytes: Array("a: 1\n# f".utf8) + [0xFC])
        }
        #expect(
            error?.description == "file FILE: line 2, byte 9 of the file: 0xFC is not UTF-8 text; "
                + "save the file as UTF-8"
        )
    }

    @Test func `merge keys take the limits of another tenant, and own limits replace them`() throws
    {
        let overrides = try readOverrides(
            """
            overrides:
              small: &small
                maxSeries: 10
                ingestionRate: 100
              late: &late {lateWindow: 48h, maxSeries: 20}
              same: *small
              a:
                <<: *small
                # Another name of a limit that is merged.
                max_series_per_user: 30
              b: &b
                <<: [*small, *late]
              c:
                retention: 1d
                <<: *b
            """
        )
        func limits(_ tenant: String) -> [Int64] {
            let limits = overrides.limits[tenant] ?? TenantLimits()
            return [
                Int64(limits.maxSeries), Int64(limits.ingestionRate),
                limits.lateWindowMilliseconds / 3_600_000,
            ]
        }
        #expect(limits("same") == [10, 100, 24])
        #expect(limits("a") == [30, 100, 24])
        #expect(limits("b") == [10, 100, 48])
        #expect(limits("c") == [10, 100, 48])
        #expect(overrides.limits["c"]?.retentionMilliseconds == 86_400_000)
    }

    @Test func `merge keys work inside of lists, and in the configuration`() throws {
        let overrides = try readOverrides(
            """
            overrides:
              a:
                limitsPerLabelSet:
                  - {label_set: &eu {cluster: eu}, limits: {max_series: 5}}
                  - {label_set: {<<: *eu, job: x}, limits: {max_series: 2}}
            """
        )
        let sets = overrides.limits["a"]?.labelSetLimits.sets
        #expect(sets == [["cluster": "eu"], ["cluster": "eu", "job": "x"]])
        let file = "http: &http {listen: ':1'}\nrpc: {<<: *http}\n"
        let store = ["--store-url", "postgres://engram@localhost/engram"]
        let settings = try withFile(file) {
            try load(.ingester, store + ["--config", $0]).settings
        }
        #expect(settings.http.listen.port == 1 && settings.rpc.listen.port == 1)
    }

    @Test func `a merge key without a mapping is an unknown limit`() {
        #expect(throws: ConfigurationError.self) {
            try readOverrides("overrides:\n  a:\n    <<: small\n")
        }
    }
}
