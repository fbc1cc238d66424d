import Glibc
import Testing

@testable import Telemetry

@Suite struct ProcessMetricsTests {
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

    @Test func `the disk of a directory has free space, and one that does not exist has none`() {
        let families = ProcessMetrics.disk(of: "/")()
        let values = families.map { $0.series.first?.value.asDouble ?? 0 }
        #expect(families.map(\.name) == ["engram_disk_free_bytes", "engram_disk_size_bytes"])
        #expect(values.count == 2 && values[0] <= values[1] && values[1] > 1e6)
        #expect(ProcessMetrics.disk(of: "/no/such/directory")().isEmpty)
    }

    @Test func `the build information has the version`() {
        let families = ProcessMetrics.buildInformation(version: "1.2.3")()
        #expect(
            PrometheusText.render(families) == """
                # HELP engram_build_info Always 1; the label is the version that runs.
                # TYPE engram_build_info gauge
                engram_build_info{version="1.2.3"} 1

                """
        )
    }
}
