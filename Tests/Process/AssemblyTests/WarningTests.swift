import Logging
import Synchronization
import Telemetry
import Testing

@testable import Assembly

@Suite struct WarningTests {
    @Test func `a slow answer of the store does not look like a wrong clock`() {
        #expect(StoreWatch.offset(of: 100...9000, from: 5000) == 0)
        #expect(StoreWatch.offset(of: 7000...7010, from: 1000) == 6000)
        #expect(StoreWatch.offset(of: 1000...1010, from: 7010) == -6000)
    }

    @Test func `a warning is logged each time that stalled tenants begin to exceed the limit`() {
        let lines = LogLines()
        let warning = StalledTenantsWarning(logger: lines.logger)
        for (tenants, warnings) in [(0, 0), (32, 0), (33, 1), (40, 1), (32, 1), (33, 2)] {
            warning.note(failingTenantCount: tenants)
            #expect(lines.all.count == warnings)
        }
    }
}

/// Records the warnings and errors of a logger as lines of JSON.
private final class LogLines: Sendable {
    private let lines = Mutex<[String]>([])

    var all: [String] { lines.withLock { $0 } }

    var logger: Logger {
        Logger(label: "test") {
            ServiceLogHandler(
                label: $0,
                format: .json,
                level: .warning,
                write: { line in self.lines.withLock { $0.append(line) } }
            )
        }
    }
}
