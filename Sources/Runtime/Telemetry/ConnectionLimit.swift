package import Logging

/// Counts the connections of one server, and warns when further clients have to wait.
package struct ConnectionLimit: Sendable {
    private let maximum: Int
    private let name: String
    private let logger: Logger
    private var count = 0
    private var hasWarned = false

    /// - Parameter name: The name of the limit, which tells an operator what to raise.
    package init(_ maximum: Int, name: String, logger: Logger) {
        self.maximum = maximum
        self.name = name
        self.logger = logger
    }

    package var hasRoom: Bool { count < maximum }

    /// Whether at least 90 % of the allowed connections are open.
    package var isNearlyFull: Bool { count >= maximum - maximum / 10 }

    package mutating func noteOpened() {
        count += 1
        guard !hasRoom, !hasWarned else { return }
        hasWarned = true
        logger.warning(
            "too many connections; further clients wait",
            metadata: ["connections": "\(maximum)", "limit": "\(name)"]
        )
    }

    package mutating func noteClosed() {
        count -= 1
        // Re-enable the warning only when the count has fallen to half the limit, so that a server that stays near its
        // limit warns only once.
        if count <= maximum / 2 { hasWarned = false }
    }
}
