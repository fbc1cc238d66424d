internal import BlockInspection
internal import Glibc
internal import Importing
internal import MetricsModel

/// Prints the progress of an import, a line for each day, and a summary.
final class ImportDisplay {
    private let isDryRun: Bool
    private var line = ProgressLine()
    private var isSurveying = true

    init(isDryRun: Bool) { self.isDryRun = isDryRun }

    func show(_ event: ImportEvent) {
        switch event {
        case .surveyed(let done): line.show(done, "reading the source")
        case .progressed(let done, let tenant, let day):
            if isSurveying {
                line.clear()
                (line, isSurveying) = (ProgressLine(), false)
            }
            line.show(done, Self.name(tenant, day))
        case .finished(let tenant, let day, let counts):
            guard counts != ImportCounts() else { return }
            let new =
                "\(counts.samples.of("sample")) of \(counts.series) series, \(counts.size) bytes"
            say("\(Self.name(tenant, day)): \(counts.samples > 0 ? new : "nothing new")")
        case .waiting(let tenant, let day):
            warn("\(Self.name(tenant, day)): waiting for a compactor or another import")
        case .failed(let tenant, let day, let cause):
            warn("Error: \(Self.name(tenant, day)): \(cause)")
        case .expired(let tenant, let days, let time):
            warn(
                "Warning: \(days.of("day")) of tenant \(tenant) left out: samples before "
                    + "\(UTCTime.text(time)) would be deleted at once (limits.retention)"
            )
        case .future(let tenant, let days, let time):
            warn(
                "Warning: \(days.of("day")) of tenant \(tenant) left out: samples after "
                    + "\(UTCTime.text(time)) are in the future (limits.creationGracePeriod)"
            )
        case .note(let text): warn("Warning: \(text)")
        case .failure(let text): warn("Error: \(text)")
        }
    }

    /// - Parameter isComplete: Whether the import has gone through all days.
    func end(_ report: ImportReport, isComplete: Bool) {
        line.clear()
        guard isComplete || report != ImportReport() else { return }
        for text in Self.summary(report, isDryRun: isDryRun) { say(text) }
    }

    static func summary(_ report: ImportReport, isDryRun: Bool) -> [String] {
        let counts = report.counts
        let total =
            "\(isDryRun ? "would store" : "stored") \(counts.samples.of("sample")) and "
            + "\(counts.exemplars.of("exemplar")) in \(counts.blocks.of("block")) of \(counts.size) bytes"
        let details = [
            (counts.undeleted, "sample", "stored although an earlier deletion request covers them"),
            (counts.hidden, "sample", "stored, but past the retention of their series"),
            (report.passedDays, "day", "not read: imported before"),
            (report.failedDays, "day", "failed"),
            (counts.known, "sample", "in the store already; the stored values stay"),
            (counts.repeated, "sample", "left out: the source has another at the same time"),
            (counts.redundant, "sample", "left out: another replica covers the time"),
            (
                counts.conflicting, "sample",
                "left out: the store has the series from another source"
            ),
            (counts.expired, "sample", "left out: older than limits.retention"),
            (counts.future, "sample", "left out: in the future"),
            (counts.refused, "sample", "left out: the labels are refused"),
            (counts.invalid, "histogram", "left out: invalid"),
            (counts.lostExemplars, "exemplar", "left out: invalid, or not near a new sample"),
        ]
        return [total] + details.filter { $0.0 > 0 }.map { "  \($0.of($1)) \($2)" }
    }

    private func say(_ text: String) {
        line.clear()
        print(TerminalText.field(text))
        fflush(nil)
    }

    private func warn(_ text: String) {
        line.clear()
        printError(TerminalText.field(text) + "\n")
    }

    private static func name(_ tenant: TenantID, _ day: Int64) -> String {
        "tenant \(tenant), day \(UTCTime.text(day * SourceDay.milliseconds).prefix(10))"
    }
}
