import AccessControl
import MetricsModel
import Synchronization

@testable import PrometheusAPI

/// A few access tokens whose texts are their names.
final class TestTokens: AccessTokenDirectory {
    struct Refusal: Equatable {
        var refusal: AccessRefusal
        var name: String?
    }

    private let callers: Mutex<[String: Caller]>
    let refusals = Mutex<[Refusal]>([])

    init(_ callers: [String: Caller]) { self.callers = Mutex(callers) }

    var authentication: Authentication { .token(TokenAuthentication(self, pause: .zero)) }

    func add(_ name: String, _ caller: Caller) { callers.withLock { $0[name] = caller } }

    func caller(presenting token: String) throws(AccessRefusal) -> Caller {
        guard let caller = callers.withLock({ $0[token] }) else { throw .invalid }
        return caller
    }

    func note(_ refusal: AccessRefusal, of name: String?, from peer: String, for path: String) {
        refusals.withLock { $0.append(Refusal(refusal: refusal, name: name)) }
    }
}
