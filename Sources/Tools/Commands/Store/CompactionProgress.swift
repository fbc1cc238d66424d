internal import BlockInspection
internal import Compaction
internal import Foundation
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

    /// `2026-11-28`.
    private static func date(_ day: Int64) -> String {
        Date(timeIntervalSince1970: Double(day) * 86_400)
            .formatted(.iso8601.year().month().day())
    }
}
