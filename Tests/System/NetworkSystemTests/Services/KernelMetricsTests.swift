import Glibc
import SuiteScheduling
import Testing

@testable import Telemetry

@Suite(.sideBySide) struct KernelMetricsTests {
    private func value(_ name: String) -> Double? {
        ProcessMetrics.collect().first { $0.name == name }?.series.first?.value.asDouble
    }

    @Test func `the metrics from the kernel are plausible`() throws {
        let memory = try #require(value("process_resident_memory_bytes"))
        #expect(memory > 1e6 && memory < 1e11)
        let cpu = try #require(value("process_cpu_seconds_total"))
        #expect(cpu >= 0 && cpu < 1e6)
        let start = try #require(value("process_start_time_seconds"))
        let now = Double(time(nil))
        #expect(start <= now + 2 && start > now - 86_400 * 365)
    }

    @Test func `open files include at least the standard ones`() throws {
        let count = try #require(value("process_open_fds"))
        #expect(count >= 3 && count < 100_000)
        #expect(try #require(value("process_max_fds")) > count)
    }
}
