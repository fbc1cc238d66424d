internal import ClusterInterface

/// Carries calls between processes; loses, delays, repeats and reorders them.
///
/// A call ends with its answer, with a failure, or at its time limit. Without an answer the caller cannot know
/// whether the call was carried out. A message arrives within ``longestDelay``, or never.
///
/// Sendable because only the thread of the simulation uses it; see ``Simulator``.
final class SimulatedNetwork: @unchecked Sendable {
    let simulator: Simulator
    var faults = MessageFaults()
    /// Number of cuts by connection, named `from>to`; a connection works if it has none.
    private var cuts: [String: Int] = [:]

    /// The longest time that a message takes.
    static let longestDelay = Duration.seconds(8)

    init(_ simulator: Simulator) { self.simulator = simulator }

    /// Adds or removes a cut of the connection from one process to another.
    func cut(from sender: String, to receiver: String, _ isCut: Bool) {
        let key = "\(sender)>\(receiver)"
        cuts[key, default: 0] += isCut ? 1 : -1
        if cuts[key] == 0 { cuts[key] = nil }
    }

    func healAll() { cuts = [:] }

    /// Calls another process.
    ///
    /// - Parameter mayRepeat: Whether the request may arrive twice.
    /// - Throws: ``NetworkError``, or the error of the other process.
    func call<Role: Sendable, Answer: Sendable>(
        from caller: SimulatedProcess,
        to endpoint: Endpoint<Role>,
        within timeout: Duration,
        mayRepeat: Bool = true,
        _ body: @escaping @Sendable (Role) async throws -> Answer
    ) async throws -> Answer {
        try await caller.resume()
        let pending = PendingCall<Answer>()
        let answer = try await withTaskCancellationHandler {
            try await withCheckedThrowingContinuation { continuation in
                pending.continuation = continuation
                guard !Task.isCancelled, caller.isAlive, !simulator.isStopped else {
                    return pending.end(.failure(CancellationError()))
                }
                waiting[nextCall] = { pending.end(.failure(CancellationError())) }
                let number = nextCall
                nextCall += 1
                pending.onEnd = { [self] in waiting[number] = nil }
                simulator.after(timeout) { pending.end(.failure(NetworkError.timedOut)) }
                let copies = mayRepeat && simulator.chance.happens(faults.repeatedPerMille) ? 2 : 1
                for _ in 0..<copies { send(pending, from: caller, to: endpoint, body) }
            }
        } onCancel: {
            pending.end(.failure(CancellationError()))
        }
        try await caller.resume()
        return answer
    }

    /// Ends all pending calls, at the end of a run.
    func endAll() {
        for number in waiting.keys.sorted() { waiting[number]?() }
    }

    private var waiting: [Int: () -> Void] = [:]
    private var nextCall = 0

    private func send<Role: Sendable, Answer: Sendable>(
        _ pending: PendingCall<Answer>,
        from caller: SimulatedProcess,
        to endpoint: Endpoint<Role>,
        _ body: @escaping @Sendable (Role) async throws -> Answer
    ) {
        guard !isLost(from: caller.name, to: endpoint.name) else { return }
        simulator.after(delay(caller, endpoint.process)) { [self] in
            guard let process = endpoint.process, process.isAlive, let role = endpoint.role else {
                return simulator.after(delay(caller, nil)) {
                    pending.end(.failure(NetworkError.refused))
                }
            }
            process.spawn { [self] in
                let result: Result<Answer, any Error>
                do {
                    result = .success(try await body(role))
                } catch {
                    result = .failure(error)
                }
                guard process.isAlive, !isLost(from: endpoint.name, to: caller.name) else { return }
                simulator.after(delay(caller, process)) { pending.end(result) }
            }
        }
    }

    /// Waits as long as the next message of an open stream takes.
    func pause() async throws {
        try await simulator.sleep(.microseconds(simulator.chance.number(in: 0...2000)))
    }

    func isLost(from sender: String, to receiver: String) -> Bool {
        !cuts.isEmpty && cuts["\(sender)>\(receiver)", default: 0] > 0
            || simulator.chance.happens(faults.lostPerMille)
    }

    private func delay(_ first: SimulatedProcess, _ second: SimulatedProcess?) -> Duration {
        var microseconds = simulator.chance.number(in: 200...2000)
        if simulator.chance.happens(faults.latePerMille) {
            microseconds += simulator.chance.number(in: 0...3_000_000)
        }
        for slowness in [first.slowness, second?.slowness ?? .zero] where slowness > .zero {
            microseconds += simulator.chance.number(in: 0...slowness.microseconds)
        }
        return min(.microseconds(microseconds), Self.longestDelay)
    }
}

/// Probabilities of faults of single messages, in thousandths.
struct MessageFaults {
    var lostPerMille = 0
    /// Messages that are delayed by up to three seconds, so that later messages overtake them.
    var latePerMille = 0
    /// Requests that arrive twice.
    var repeatedPerMille = 0
}

/// The address of a role, whichever process runs it now.
///
/// Sendable because only the thread of the simulation uses it; see ``Simulator``.
final class Endpoint<Role: Sendable>: @unchecked Sendable {
    let name: String
    private(set) var process: SimulatedProcess?
    private(set) var role: Role?

    init(_ name: String) { self.name = name }

    func serve(_ role: Role, in process: SimulatedProcess) {
        self.role = role
        self.process = process
    }

    func close() {
        role = nil
        process = nil
    }
}

/// Why a call has no answer, as far as the caller can know.
enum NetworkError: ReplicaError, CustomStringConvertible {
    case timedOut
    /// No process listens there.
    case refused

    var failure: ReplicaFailure { self == .timedOut ? .timeout : .unreachable }

    var description: String {
        switch self {
        case .timedOut: "no answer in time"
        case .refused: "connection refused"
        }
    }
}

/// A call that waits for its first answer.
///
/// Sendable because only the thread of the simulation uses it; see ``Simulator``.
private final class PendingCall<Answer: Sendable>: @unchecked Sendable {
    var continuation: CheckedContinuation<Answer, any Error>?
    var onEnd: () -> Void = {}

    func end(_ result: Result<Answer, any Error>) {
        guard let waiting = continuation else { return }
        continuation = nil
        onEnd()
        waiting.resume(with: result)
    }
}
