import Synchronization

/// Tracks a set of named conditions; the process is ready when all of them are met.
package final class Readiness: Sendable {
    /// The state of one condition.
    package enum Condition: Sendable, Equatable {
        case ready
        /// The condition is not met; `reason` explains this to operators in one line.
        case notReady(reason: String)
    }

    private let conditions: Mutex<[String: @Sendable () -> Condition]>

    /// - Parameter names: The names of the conditions that start as not ready, and stay so until they are set.
    package init(waitingFor names: [String] = []) {
        conditions = Mutex([:])
        for name in names { set(name, .notReady(reason: "starting")) }
    }

    /// Sets the state of a condition, and adds the condition if its name is new.
    package func set(_ name: String, _ condition: Condition) { follow(name) { condition } }

    /// Registers a closure that computes a condition at each readiness check; it must not block.
    package func follow(_ name: String, _ condition: @escaping @Sendable () -> Condition) {
        conditions.withLock { $0[name] = condition }
    }

    private var current: [String: Condition] {
        conditions.withLock { $0 }.mapValues { $0() }
    }

    /// The name of the condition that ``beginStop()`` adds.
    private static let stopping = "process"

    /// Marks the process as stopping, so that it is no longer ready.
    package func beginStop() { set(Self.stopping, .notReady(reason: "stopping")) }

    /// Whether ``beginStop()`` was called.
    package var isStopping: Bool { conditions.withLock { $0[Self.stopping] != nil } }

    /// Whether every condition is ready.
    package var isReady: Bool { current.values.allSatisfy { $0 == .ready } }

    /// The response of `/ready`, with status 200 if the process is ready, and 503 otherwise.
    ///
    /// The body is `ready`, or one line for each condition that is not ready.
    package func report() -> (isReady: Bool, body: String) {
        let failing = current.sorted { $0.key < $1.key }
            .compactMap { name, condition -> String? in
                guard case .notReady(let reason) = condition else { return nil }
                return "\(name): \(reason)\n"
            }
        return failing.isEmpty ? (true, "ready\n") : (false, failing.joined())
    }
}
