import Synchronization

/// Records events in order.
package final class CallList: Sendable {
    private let calls = Mutex<[String]>([])

    package init() {}

    package var all: [String] { calls.withLock { $0 } }

    package func add(_ call: String) { calls.withLock { $0.append(call) } }
}
