internal import MetricsModel

/// Suppresses duplicate notes and failures, and limits how many are shown.
struct ImportMessages {
    private var notes: Set<ByteString> = []
    private var failures: Set<ByteString> = []

    /// The maximum number of notes, and of failures, that are shown.
    private static let maximumCount = 50

    /// Returns the event to show for `event`; nil if `event` is suppressed.
    ///
    /// The first note or failure beyond the limit is replaced by a message that no more will be shown.
    mutating func shown(_ event: ImportEvent) -> ImportEvent? {
        switch event {
        case .note(let text): Self.admit(text, to: &notes, "notes").map { .note($0) }
        case .failure(let text): Self.admit(text, to: &failures, "errors").map { .failure($0) }
        default: event
        }
    }

    private static func admit(
        _ text: String,
        to seen: inout Set<ByteString>,
        _ kind: String
    ) -> String? {
        guard seen.count <= maximumCount, seen.insert(ByteString(text)).inserted else { return nil }
        return seen.count <= maximumCount ? text : "further \(kind) are not shown"
    }
}
