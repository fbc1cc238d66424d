/// Charges for the answer to a call while it is made or received.
///
/// Only the caller knows how long it keeps an answer, and only the callee knows how large it gets. So the caller names
/// the account for its task, and heads and remote clients charge it piece by piece, whatever the method is.
package enum AnswerMemory {
    /// Counts some bytes, or throws an error that ends the call.
    package typealias Account = @Sendable (_ bytes: Int) throws -> Void

    @TaskLocal private static var account: Account?

    /// Runs calls whose answers are charged to an account.
    package static func charging<Value>(
        _ account: @escaping Account,
        _ calls: () async throws -> Value
    ) async rethrows -> Value {
        try await $account.withValue(account) { try await calls() }
    }

    /// Charges for the next piece of an answer; does nothing if the caller has named no account.
    package static func charge(_ bytes: Int) throws { if bytes > 0 { try account?(bytes) } }
}
