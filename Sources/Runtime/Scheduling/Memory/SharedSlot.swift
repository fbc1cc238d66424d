internal import Synchronization

/// Passes a value between threads while letting the owning thread decide when the value is released.
///
/// A thread pool may keep a closure long after its work is done. If the closure captures a slot instead of the samples
/// of a query, the query can empty the slot, which frees the samples before the query allocates more memory.
package final class SharedSlot<Value: Sendable>: Sendable {
    private let content: Mutex<Value?>

    package init(_ value: Value? = nil) { content = Mutex(value) }

    /// The value; nil if the slot is empty.
    package var value: Value? { content.withLock { $0 } }

    package func put(_ value: Value) { content.withLock { $0 = value } }

    /// Empties the slot and returns its value.
    @discardableResult
    package func take() -> Value? { content.withLock { $0.take() } }
}
