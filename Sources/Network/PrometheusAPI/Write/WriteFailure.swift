internal import AccessControl
internal import Distribution
internal import HTTPTypes
internal import Hummingbird
internal import MetricsModel
internal import NIOHTTP1

/// Why a write has failed, whatever its protocol.
struct WriteFailure: Error {
    let status: HTTPResponse.Status
    let text: String
    /// The value for `Retry-After`; nil if the error has no retry delay.
    private(set) var retryAfterSeconds: Int?

    init(_ status: HTTPResponse.Status, _ text: String) {
        self.status = status
        self.text = text
    }

    init(_ error: any Error) {
        switch error {
        case let error as WriteFailure: self = error
        case let error as PushError:
            self.init(Self.status(of: error), error.description)
            retryAfterSeconds = error.retryAfterSeconds
        case let error as APIError: self.init(error.status, error.message)
        case let error as AccessRefusal: self.init(error.status, error.description)
        case let error as TenantError:
            self.init(error == .empty ? .unauthorized : .badRequest, error.description)
        case let error as HTTPParserError where error != .invalidEOFState:
            // The same request would fail again, so the client must not repeat it.
            self.init(.badRequest, "the body cannot be read: \(error.debugDescription)")
        default:
            // The connection has broken, or this process is stopping. Answer 503, so that the client retries if it
            // still receives the response.
            self.init(.serviceUnavailable, "the request could not be read: \(error)")
        }
    }

    /// Adds the status and the retry delay to a protocol-specific response.
    func completing(_ response: Response) -> Response {
        var response = response
        response.status = status
        if let retryAfterSeconds { response.headers[.retryAfter] = String(retryAfterSeconds) }
        return response
    }

    private static func status(of error: PushError) -> HTTPResponse.Status {
        switch error {
        case .malformed, .tooManyHAClusters, .invalidHALabel: .badRequest
        case .tooLarge: .contentTooLarge
        case .rateLimited(let refusal): refusal.isBlocked ? .forbidden : .tooManyRequests
        case .overloaded, .unavailable, .electionFailed: .serviceUnavailable
        }
    }
}
