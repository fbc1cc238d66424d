/// Waits until other tasks or threads have made the condition true.
///
/// The timeout only serves to end a test that would hang. It counts polls instead of time, so it does not expire while
/// the test process is stalled.
///
/// - Throws: ``TestSupportError`` after more than two minutes, and `CancellationError`.
package func eventually(
    file: String = #fileID,
    line: Int = #line,
    _ condition: () throws -> Bool
) async throws {
    for poll in 0..<120_000 {
        if try condition() { return }
        // Most conditions hold after a few turns of other tasks. Longer waits must not occupy a core.
        if poll < 20 {
            await Task.yield()
        } else {
            try await Task.sleep(for: .milliseconds(1))
        }
    }
    throw TestSupportError("the condition at \(file):\(line) did not become true")
}

/// Suspends until the task is cancelled, like a peer that never answers.
///
/// - Throws: Always `CancellationError`.
package func hangUntilCancelled() async throws {
    let (silence, source) = AsyncStream.makeStream(of: Void.self)
    for await _ in silence {}
    source.finish()
    throw CancellationError()
}
