internal import AccessControl
internal import ClusterInterface
internal import Distribution
internal import HTTPTypes
internal import Hummingbird
internal import Limits
internal import MetricsModel
internal import NIOHTTP1
internal import PromQL
internal import Querying
internal import Scheduling

/// An error as clients see it: type, text and status.
///
/// All other errors are translated here, except on the routes for writes, which use ``WriteFailure``.
struct APIError: Error {
    /// The error types of Prometheus' HTTP API.
    enum Kind: String, CaseIterable {
        case badData = "bad_data"
        case execution
        case canceled
        case timeout
        case unavailable
        case `internal`
        case notFound = "not_found"
        case notAcceptable = "not_acceptable"
        case tooManyRequests = "too_many_requests"

        var status: HTTPResponse.Status {
            switch self {
            case .badData: .badRequest
            case .execution: .unprocessableContent
            case .canceled: HTTPResponse.Status(code: 499, reasonPhrase: "Client Closed Request")
            case .timeout, .unavailable: .serviceUnavailable
            case .internal: .internalServerError
            case .notFound: .notFound
            case .notAcceptable: .notAcceptable
            case .tooManyRequests: .tooManyRequests
            }
        }
    }

    let kind: Kind
    let message: String
    var status: HTTPResponse.Status { override ?? kind.status }
    private let override: HTTPResponse.Status?

    init(_ kind: Kind, _ message: String, status: HTTPResponse.Status? = nil) {
        self.kind = kind
        self.message = message
        override = status
    }

    static func badParameter(_ name: String, _ message: String) -> APIError {
        APIError(.badData, "invalid parameter \"\(name)\": \(message)")
    }

    init(_ error: any Error) {
        switch error {
        case let error as APIError: self = error
        case let error as QueryError: self.init(query: error)
        case let error as MemoryShareExceeded:
            self.init(.tooManyRequests, error.description)
        case let error as MemoryShortage: self.init(shortage: error)
        case let error as EvaluationError: self.init(evaluation: error)
        case let error as OverridesError: self.init(overrides: error)
        case let error as StoreError: self.init(store: error)
        case let error as ObjectStoreError:
            self.init(error.kind == .missing ? .internal : .unavailable, error.description)
        case let error as BlockElsewhere: self.init(.unavailable, error.description)
        case let error as TenantError:
            self.init(.badData, error.description, status: error == .empty ? .unauthorized : nil)
        case let error as AccessRefusal:
            self.init(
                error == .notReady ? .unavailable : .badData,
                error.description,
                status: error.status
            )
        case let error as SpoolFile.Failure:
            self.init(.unavailable, "cannot write a file for the long answer: \(error)")
        case is CancellationError: self.init(.canceled, "the request was canceled")
        case let error as HTTPParserError: self.init(unreadable: error)
        default: self.init(.internal, String(describing: error))
        }
    }

    private init(query error: QueryError) {
        switch error {
        case .badData(let message): self.init(.badData, message)
        case .parse(let error):
            self = .badParameter("query", String(describing: error))
        case .evaluation(let error): self.init(evaluation: error)
        case .limit(let message): self.init(.execution, message)
        case .timeout(let message): self.init(.timeout, message)
        case .cancelled: self.init(.canceled, error.description)
        case .tooManyWaiting: self.init(.tooManyRequests, error.description)
        case .unavailable(let message), .storeAway(let message): self.init(.unavailable, message)
        case .damaged(let message): self.init(.internal, message)
        }
    }

    private init(evaluation error: EvaluationError) {
        switch error {
        case .execution, .tooManySamples, .outOfMemory:
            self.init(.execution, error.message)
        case .unreadable: self.init(.internal, error.message)
        case .invalidQuery(let message): self.init(.badData, message)
        case .timedOut: self.init(.timeout, error.message)
        case .cancelled: self.init(.canceled, error.message)
        }
    }

    private init(shortage: MemoryShortage) {
        // Do not answer 429 if a retry cannot help. That is the case if the tenant's queries alone exceed the memory
        // limit, or if a single response exceeds the size limit for spool files.
        let isHopeless =
            shortage.refusal == .limit
            && (shortage.use == .queries || shortage.use == .spool && !shortage.mayFitAlone)
        self.init(
            isHopeless ? .execution : .tooManyRequests,
            "\(shortage); ask for less, or for less at the same time"
        )
    }

    /// The error for a request that is not valid HTTP, or whose URL and headers are too large.
    private init(unreadable error: HTTPParserError) {
        switch error {
        case .headerOverflow:
            self.init(
                .badData,
                "the URL and the headers have more than \(HTTPServer.maximumHeadSize) bytes; "
                    + "send long parameters as a form with POST",
                status: .requestHeaderFieldsTooLarge
            )
        default: self.init(.badData, "the request cannot be read: \(error.debugDescription)")
        }
    }

    private init(store error: StoreError) {
        switch error {
        case .corrupt, .missing: self.init(.internal, error.description)
        default: self.init(.unavailable, error.description)
        }
    }

    func response() -> Response { .json(json, status: status) }

    /// The body of the response.
    var json: JSONBuffer {
        var json = JSONBuffer(capacity: 128 + message.utf8.count)
        json.raw("{\"status\":\"error\",\"errorType\":")
        json.string(kind.rawValue)
        json.raw(",\"error\":")
        json.string(message)
        json.raw("}")
        return json
    }
}
