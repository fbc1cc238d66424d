import Testing

@testable import Telemetry

@Suite struct ProcessMetricsTests {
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
