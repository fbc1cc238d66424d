/// Accounts for the memory of a response while it is built or received.
///
/// Only the caller knows how long it keeps a response, and only the callee knows how large the response gets. So the
/// caller sets a task-local ``Account``. The callee (a head or a remote client) charges each piece of the response to
/// that account, whichever method was called.
package enum AnswerMemory {
    /// Charges a number of bytes to the caller, or throws an error that ends the call.
    package typealias Account = @Sendable (_ bytes: Int) throws -> Void

    @TaskLocal private static var current: Binding?

    /// Runs `calls`, and charges the memory of their responses to `account`.
    package static func charging<Value>(
        _ account: @escaping Account,
        _ calls: () async throws -> Value
    ) async rethrows -> Value {
        try await $current.withValue(Binding(account: account)) { try await calls() }
    }

    /// Charges for the next piece of a response; does nothing if the caller has set no account.
    package static func charge(_ bytes: Int) throws { if bytes > 0 { try current?.account(bytes) } }

    /// Wraps the account, because Swift 6.3 may crash in an optimized build if a task-local value is a closure.
    ///
    /// See swiftlang/swift#88321.
    private struct Binding: Sendable {
        let account: Account
    }
}
