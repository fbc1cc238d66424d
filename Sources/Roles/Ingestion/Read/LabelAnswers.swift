internal import HeadStorage
internal import MetricsModel
internal import Synchronization

/// Cached answers of a head for the values of labels; the entry of nil has the names of all labels.
final class LabelAnswers: Sendable {
    /// Maximum number of cached strings for each head; a string takes 64 bytes or more.
    private static let maximumCount = 65_536

    private struct State {
        var answers: [ByteString?: LabelAnswer] = [:]
        /// Number of cached strings.
        var count = 0
    }

    private let state = Mutex(State())

    subscript(name: String?) -> LabelAnswer? {
        state.withLock { $0.answers[name.map { ByteString($0) }] }
    }

    /// Adds an answer; if there is no room, all others are removed first.
    func keep(_ answer: LabelAnswer, for name: String?) {
        guard answer.strings.count < Self.maximumCount else { return }
        let name = name.map { ByteString($0) }
        state.withLock { state in
            if let old = state.answers.removeValue(forKey: name) {
                state.count -= old.strings.count + 1
            }
            if state.count + answer.strings.count >= Self.maximumCount {
                state.answers.removeAll()
                state.count = 0
            }
            state.answers[name] = answer
            state.count += answer.strings.count + 1
        }
    }
}
