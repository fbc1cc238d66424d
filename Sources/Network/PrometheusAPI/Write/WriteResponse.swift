internal import Distribution
internal import HTTPTypes
internal import Hummingbird

/// The statuses and texts with which writes are answered.
enum WriteResponse {
    /// The meaning of each HTTP status, for the documentation of the write routes.
    static let answers: KeyValuePairs<Int, String> = [
        204: "everything is stored",
        200:
            "all samples are stored; the body lists the metadata or remote write 1.0 exemplars that were refused",
        202: "nothing had to be stored, because another HA replica is elected",
        400: "the body says what was refused and why; the rest is stored",
        403: "the tenant may not write",
        413: "the request is too large",
        415: "the content type or encoding is not supported",
        429: "the tenant sends too fast; `Retry-After` says when to try again",
        503: "the data might not be stored; try again after `Retry-After`",
    ]

    /// - Parameter needsAllExemplars: Whether refused exemplars make the request fail.
    static func response(to outcome: PushOutcome, needsAllExemplars: Bool = false) -> Response {
        guard !outcome.isDeduplicated else { return .text(deduplicatedText, status: .accepted) }
        if let message = outcome.message { return .text(message + "\n", status: .badRequest) }
        guard let note = outcome.note else { return Response(status: .noContent) }
        let isFailure = needsAllExemplars && !outcome.hasAllExemplars
        return .text(note + "\n", status: isFailure ? .badRequest : .ok)
    }

    @Sendable static func response(to error: any Error, of request: Request) -> Response {
        let failure = WriteFailure(error)
        return failure.completing(.text(failure.text + "\n"))
    }

    private static let deduplicatedText =
        "not stored: another replica of the HA cluster is elected\n"
}
