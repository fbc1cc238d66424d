import ClusterInterface
import CoreMetrics
import Foundation
import Logging
import Synchronization
import TestSupport
import Testing

@testable import ConfigurationText
@testable import Limits
@testable import Telemetry

@Suite(.timeLimit(.minutes(1))) struct OverridesWatchTests {
    private static let failed = "engram_overrides_reload_failed"
    private static let succeeded = "engram_overrides_last_reload_success_timestamp_seconds"

    /// A watch of a file that the test writes, with its results.
    private final class Fixture: Sendable {
        let path: String
        let clock = ManualClock()
        let registry = PrometheusMetricsRegistry()
        let wall = Mutex<Int64>(1_700_000_000_000)
        let applied = Mutex<[TenantOverrides]>([])
        let errors = Mutex<[String]>([])

        init(path: String) { self.path = path }

        func write(_ text: String) throws {
            try text.write(toFile: path, atomically: true, encoding: .utf8)
        }

        func metric(_ name: String) -> Double? {
            registry.samples().first { $0.name == name }?.value
        }

        var windows: [Int64?] {
            applied.withLock { $0.map { $0.limits["a"]?.lateWindowMilliseconds } }
        }

        /// Runs the watch until the body returns.
        func run(_ body: () async throws -> Void) async throws {
            var settings = OverridesSettings()
            settings.file = path
            let watch = OverridesWatch(
                settings,
                first: try .load(
                    path: path,
                    defaults: TenantLimits(),
                    executable: .engram,
                    isStrategySet: false
                ),
                isStrategySet: false,
                clock: clock,
                now: { [self] in wall.withLock { $0 } },
                metrics: registry,
                logger: Logger(label: "test") { [self] _ in ErrorLog { self.note($0) } },
                onChecked: { _ in },
                apply: { [self] overrides in applied.withLock { $0.append(overrides) } }
            )
            try await withThrowingTaskGroup(of: Void.self) { group in
                group.addTask { try await watch.run() }
                try await body()
                group.cancelAll()
            }
        }

        private func note(_ error: String) { errors.withLock { $0.append(error) } }
    }

    @Test func `a change applies after the interval, and an invalid file changes nothing`()
        async throws
    {
        let folder = FileManager.default.temporaryDirectory
            .appending(path: "engram-overrides-\(UUID().uuidString)")
        try FileManager.default.createDirectory(at: folder, withIntermediateDirectories: true)
        defer { try? FileManager.default.removeItem(at: folder) }
        let fixture = Fixture(path: folder.appending(path: "overrides.yaml").path)
        try fixture.write("overrides: {a: {lateWindow: 1h}}\n")
        try await fixture.run {
            try await fixture.clock.advanceLoop(by: .seconds(10))
            #expect(fixture.windows.isEmpty)
            #expect(fixture.metric(Self.failed) == 0)
            #expect(fixture.metric(Self.succeeded) == 1_700_000_000)

            // The new file has the same size as the old one, and perhaps the same modification time.
            try fixture.write("overrides: {a: {lateWindow: 2h}}\n")
            try await fixture.clock.advanceLoop(by: .seconds(9))
            #expect(fixture.windows.isEmpty, "not before the interval is over")
            fixture.wall.withLock { $0 += 60_000 }
            try await fixture.clock.advanceLoop(by: .seconds(1))
            try await fixture.clock.advanceLoop(by: .milliseconds(100))
            #expect(fixture.windows == [7_200_000])
            #expect(fixture.metric(Self.succeeded) == 1_700_000_060)

            try fixture.write("overrides: {a: {lateWindow: 3 hours}}\n")
            for _ in 0..<3 { try await fixture.clock.advanceLoop(by: .seconds(10)) }
            #expect(fixture.windows == [7_200_000])
            #expect(fixture.metric(Self.failed) == 1)
            #expect(fixture.metric(Self.succeeded) == 1_700_000_060)
            #expect(fixture.errors.withLock { $0.count } == 1, "once for each change")
            let told = fixture.errors.withLock { $0.first } ?? ""
            #expect(told.contains("overrides.a.lateWindow: \"3 hours\" from file"))

            try FileManager.default.removeItem(atPath: fixture.path)
            for _ in 0..<2 { try await fixture.clock.advanceLoop(by: .seconds(10)) }
            #expect(fixture.metric(Self.failed) == 1)
            #expect(fixture.errors.withLock { $0.count } == 2)

            // The first read finds only the beginning of a file.
            try fixture.write("overrides:\n")
            try await fixture.clock.advanceLoop(by: .seconds(10))
            try fixture.write("overrides: {a: {lateWindow: 3h}}\n")
            try await fixture.clock.advanceLoop(by: .milliseconds(100))
            try await fixture.clock.advanceLoop(by: .seconds(10))
            try await fixture.clock.advanceLoop(by: .milliseconds(100))
            #expect(fixture.windows == [7_200_000, 10_800_000])
            #expect(fixture.metric(Self.failed) == 0)
        }
    }
}

/// A log handler that passes errors on.
private struct ErrorLog: LogHandler {
    let note: @Sendable (String) -> Void
    var metadata: Logger.Metadata = [:]
    var logLevel = Logger.Level.info

    init(note: @escaping @Sendable (String) -> Void) { self.note = note }

    subscript(metadataKey key: String) -> Logger.Metadata.Value? {
        get { metadata[key] }
        set { metadata[key] = newValue }
    }

    func log(event: LogEvent) {
        guard event.level == .error else { return }
        note("\(event.message) \(event.metadata?["error"] ?? "")")
    }
}
