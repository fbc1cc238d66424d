/// Runs tasks concurrently, and returns the result or throws the error of the first one to finish.
///
/// The others are cancelled then; the function returns when they have ended, too.
func first<Result: Sendable>(
    _ tasks: (@Sendable () async throws -> Result)...
) async throws -> Result {
    try await withThrowingTaskGroup(of: Result.self) { group in
        for task in tasks { group.addTask(operation: task) }
        defer { group.cancelAll() }
        guard let result = try await group.next() else { preconditionFailure("no tasks") }
        return result
    }
}
