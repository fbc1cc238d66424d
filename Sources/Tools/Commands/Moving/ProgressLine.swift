internal import Glibc
internal import Machine

/// Shows the progress of a long operation and the estimated remaining time on standard error.
///
/// On a terminal, one line is redrawn; otherwise a new line is printed at most every ten seconds.
struct ProgressLine {
    private let isTerminal: Bool
    private let began: ContinuousClock.Instant
    private var shown: ContinuousClock.Instant
    private var isVisible = false

    init(isTerminal: Bool = isatty(STDERR_FILENO) == 1, now: ContinuousClock.Instant = .now) {
        self.isTerminal = isTerminal
        began = now
        shown = now
    }

    /// Updates the progress; cheap enough to be called for each series.
    ///
    /// - Parameter done: The completed fraction, from 0 to 1.
    mutating func show(_ done: Double, _ subject: @autoclosure () -> String) {
        let text = text(done, subject(), at: .now)
        if !text.isEmpty { StandardError.write(text) }
    }

    /// Removes the line from a terminal, so that other output can follow.
    mutating func clear() {
        if isVisible { StandardError.write("\r\u{1B}[K") }
        isVisible = false
    }

    /// Writes a message on a line of its own, in place of the progress line that a terminal may show.
    static func interrupt(with message: String) {
        let start = isatty(STDERR_FILENO) == 1 ? "\r\u{1B}[K" : ""
        StandardError.write(start + TerminalText.field(message) + "\n")
    }

    /// Returns the progress text to write; empty if the previous update was too recent.
    mutating func text(
        _ done: Double,
        _ subject: @autoclosure () -> String,
        at now: ContinuousClock.Instant
    ) -> String {
        guard now - shown >= (isTerminal ? .milliseconds(200) : .seconds(10)) else { return "" }
        shown = now
        isVisible = isTerminal
        let done = done > 0 ? min(1, done) : 0
        var text = "\(Int(done * 100)) % · \(TerminalText.field(subject()))"
        let seconds = (now - began) / .seconds(1)
        // Show no estimate at the very start, when the measured speed is unreliable.
        if done > 0.0001, seconds >= 1 {
            text += " · \(Self.time(seconds * (1 - done) / done)) left"
        }
        return isTerminal ? "\r\u{1B}[K" + text : text + "\n"
    }

    /// Formats a duration, such as `40 s`, `12 min` or `3 h 5 min`.
    static func time(_ seconds: Double) -> String {
        guard seconds > 90 else { return "\(Int(seconds.rounded(.up))) s" }
        let minutes = Int((seconds / 60).rounded())
        return minutes < 90 ? "\(minutes) min" : "\(minutes / 60) h \(minutes % 60) min"
    }
}
