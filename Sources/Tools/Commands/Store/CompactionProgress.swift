internal import BlockInspection
internal import Compaction
internal import Foundation
internal import MetricsModel
internal import PromQL
internal import Synchronization

/// Shows the progress of a merge in one line of a terminal, and prints a line for each finished merge.
final class CompactionProgress: Sendable {
    private let isTerminal = isatty(1) == 1
    private let shown = Mutex("")

    func show(_ event: CompactionEvent) {
        switch event {
        case .progressed(let job):
            guard isTerminal else { return }
            let text =
                "tenant \(job.tenant), day \(Self.date(job.day)): \(job.blocks.of("block")), "
                + "\(Int(job.progress * 100)) %"
            shown.withLock { shown in
                guard shown != text else { return }
                shown = text
                write("\r\u{1B}[K" + text)
            }
        case .merged(let report):
            finish(
                "tenant \(report.day.tenant), day \(Self.date(report.day.number)): "
                    + "\(report.blocksIn.of("block")) of \(report.bytesIn) bytes to \(report.blocksOut) of "
                    + "\(report.bytesOut), \(report.samplesOut.of("sample")), "
                    + "\(Int(report.duration / .milliseconds(1))) ms, at most \(report.peakMemory) bytes in memory"
            )
        case .failed(let day, let cause):
            finish("tenant \(day.tenant), day \(Self.date(day.number)): failed: \(cause)")
        case .deleted(let tenant, let blocks, let samples):
            finish("tenant \(tenant): \(samples.of("sample")) deleted from \(blocks.of("block"))")
        case .deletionFailed(let tenant, let cause):
            finish("tenant \(tenant): deletion still pending: \(cause)")
        case .cleaningFailed(let cause): finish("removal failed: \(cause)")
        }
    }

    func show(_ event: RetentionEvent, of tenant: TenantID) {
        switch event {
        case .pending(let until):
            finish(
                "tenant \(tenant): the retention has changed, and removes samples from "
                    + "\(CalendarDate.text(milliseconds: until)) on (limits.retentionChangeDelay)"
            )
        case .inForce: finish("tenant \(tenant): the retention is in force")
        case .takenBack: finish("tenant \(tenant): the change of the retention was taken back")
        case .removed(let blocks, let samples, let size):
            finish(
                "tenant \(tenant): \(samples.of("expired sample")) (\(size) bytes) removed from \(blocks.of("block"))"
            )
        case .unfinished:
            finish("tenant \(tenant): retention has more to do; run the command again")
        }
    }

    func end() { shown.withLock { if !$0.isEmpty { write("\r\u{1B}[K") } } }

    private func finish(_ text: String) {
        shown.withLock { shown in
            write((shown.isEmpty ? "" : "\r\u{1B}[K") + TerminalText.field(text) + "\n")
            shown = ""
        }
    }

    private func write(_ text: String) {
        Swift.print(text, terminator: "")
        fflush(nil)
    }

    /// Formats a day number as a date, such as `2026-11-28`.
    private static func date(_ day: Int64) -> String {
        Date(timeIntervalSince1970: Double(day) * 86_400)
            .formatted(.iso8601.year().month().day())
    }
}
