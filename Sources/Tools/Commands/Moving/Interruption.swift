internal import Dispatch
internal import Glibc

/// Lets a command stop gracefully after Ctrl-C or SIGTERM.
///
/// A second signal ends the process at once.
enum Interruption {
    private static let signals = [SIGINT, SIGTERM]

    /// Runs the work in a task that a signal cancels.
    ///
    /// - Parameter message: The error message to throw if a signal has interrupted the work.
    static func cancelling(
        message: String,
        _ work: @escaping @Sendable () async throws -> Void
    ) async throws {
        let task = Task(operation: work)
        // Signals get a queue of their own, because the work may occupy all threads of Swift's pool.
        let queue = DispatchQueue(label: "signals")
        let sources = signals.map { number in
            signal(number, SIG_IGN)
            let source = DispatchSource.makeSignalSource(signal: number, queue: queue)
            source.setEventHandler { @Sendable in
                for number in signals { signal(number, SIG_DFL) }
                task.cancel()
            }
            source.resume()
            return source
        }
        defer { for source in sources { source.cancel() } }
        do {
            try await task.value
        } catch {
            throw task.isCancelled ? CommandFailure(message) : error
        }
    }
}
