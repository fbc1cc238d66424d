internal import MetricsModel
internal import PromQL
internal import Synchronization

/// Permits a query to return an answer without the samples of ingesters that do not respond, and collects the warnings
/// about these ingesters.
public final class PartialAnswer: Sendable {
    private let notes = Mutex<[String]>([])

    public init() {}

    /// Warnings in the order in which they occurred, without duplicates.
    public var warnings: [String] { notes.withLock { $0 } }

    /// - Parameter missing: For each ingester that did not answer, its name and the reason.
    func note(_ missing: [String], within range: TimeRange?) {
        let times = range.map { " from \(Self.text($0.start)) to \(Self.text($0.end))" } ?? ""
        let text =
            "partial response: samples\(times) that are not in blocks yet may be missing, because "
            + "\(missing.count) ingesters did not answer: "
            + missing.sorted().joined(separator: "; ")
        notes.withLock { notes in
            if !notes.contains(text) { notes.append(text) }
        }
    }

    static func text(_ time: Int64) -> String {
        switch time {
        case .min: "the beginning"
        case .max: "the end"
        default: CalendarDate.text(milliseconds: time)
        }
    }
}
