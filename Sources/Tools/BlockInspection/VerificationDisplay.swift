/// Shows the progress of a verification: as a bar on a terminal, otherwise as one line per 10 %.
package struct VerificationDisplay: Sendable {
    private let isTerminal: Bool
    private var shownPercent = -1
    private var hasBar = false

    private static let width = 30

    package init(isTerminal: Bool) { self.isTerminal = isTerminal }

    /// The text that an event adds to standard output, and to standard error.
    package mutating func show(
        _ event: BlockVerifier.Event
    ) -> (output: String, error: String) {
        switch event {
        case .damage(let lines):
            let text = lines.map { $0 + "\n" }.joined()
            defer { hasBar = false }
            // Erase the progress bar. The next progress event draws it again below the damage report.
            return (text, hasBar ? "\r\u{1B}[K" : "")
        case .progress(let progress): return ("", line(progress))
        }
    }

    /// Returns the escape sequence that erases the progress bar; empty if none is shown.
    package func end() -> String { hasBar ? "\r\u{1B}[K" : "" }

    private mutating func line(_ progress: BlockVerifier.Progress) -> String {
        let percent = Int(progress.share * 100)
        let isWorthIt =
            isTerminal ? percent != shownPercent || !hasBar : percent / 10 != shownPercent / 10
        guard isWorthIt, percent > 0 || isTerminal else { return "" }
        shownPercent = percent
        let counts =
            "\(percent) % · \(progress.verifiedBlocks) of \(progress.blockCount.of("block")) · "
            + "\(progress.verifiedSize >> 20) of \(progress.size >> 20) MiB"
        guard isTerminal else { return counts + "\n" }
        hasBar = true
        let full = Self.width * percent / 100
        let bar =
            String(repeating: "#", count: full) + String(repeating: "-", count: Self.width - full)
        return "\r\u{1B}[K[\(bar)] \(counts)"
    }
}
