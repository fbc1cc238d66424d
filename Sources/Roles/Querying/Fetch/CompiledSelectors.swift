internal import MetricsModel
internal import PromQL
internal import Synchronization

/// Compiles each selector once for all fetches of a read, and charges its memory to that read.
final class CompiledSelectors: Sendable {
    private let memory: MemoryAccount
    private let known = Mutex<[ByteString: [LabelMatcher]]>([:])

    init(in memory: MemoryAccount) { self.memory = memory }

    func matchers(of text: String) throws -> [LabelMatcher] {
        try Task.checkCancellation()
        return try known.withLock { known in
            let key = ByteString(text)
            if let matchers = known[key] { return matchers }
            try memory.charge(256 + 2 * text.utf8.count)
            let control = EvaluationControl(memory: memory, stopReason: { nil })
            let matchers = try Parser.storedMatchers(text, control: control)
            known[key] = matchers
            return matchers
        }
    }
}
