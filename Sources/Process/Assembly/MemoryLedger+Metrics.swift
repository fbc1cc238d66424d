package import Scheduling
package import Telemetry

extension MemoryLedger {
    /// The metrics that are computed at each scrape.
    @Sendable package func collectMetrics() -> [MetricFamily] {
        let sizes = MemoryUse.allCases.map {
            MetricFamily.Series(
                labels: [MetricLabel("use", $0.name)],
                value: .double(Double(size(of: $0)))
            )
        }
        let gauge: MetricFamily? = .gauge(
            "engram_process_charged_bytes",
            help: "Bytes that tenants are charged for, by use; those of the spool are on the disk.",
            sizes
        )
        let highest: MetricFamily? = .gauge(
            "engram_process_charged_peak_bytes",
            help: "The most bytes of memory that tenants were charged for at the same time.",
            Double(peak(of: nil))
        )
        return [gauge, highest].compactMap(\.self)
    }
}
