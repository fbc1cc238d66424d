internal import ClusterInterface
internal import Foundation
internal import NIOHTTP1

/// Why one attempt of a request has failed.
struct AttemptFailure: Error, Equatable {
    enum Reason: Equatable {
        /// An error of the server or the connection.
        case fault
        /// A time limit has passed without a response.
        case silence
        case throttling(retryAfter: Duration?)
        case redirect(location: String)
        /// The clocks differ; the server's time is in milliseconds since the Unix epoch.
        case wrongClock(serverTime: Int64)
        /// The credentials may be outdated, so a retry with renewed credentials may succeed.
        case staleCredentials
        /// The response has an error status, but the connection failed before its body arrived.
        ///
        /// The request is retried, because the S3 error code in the lost body might have indicated a temporary error.
        case cutRefusal
        case refusal
        case missing
    }

    var reason: Reason
    /// A human-readable description of the failure.
    var cause: String

    init(_ reason: Reason, _ cause: String) {
        self.reason = reason
        self.cause = cause
    }

    /// Classifies an error response by its HTTP status and the S3 error code in its body.
    init(status: Int, headers: HTTPHeaders, error: XMLElement?) {
        let code = error?["Code"]?.text.trimmed ?? ""
        let words = [code, error?["Message"]?.text.trimmed ?? ""].filter { !$0.isEmpty }
        cause = (["status \(status)"] + words).joined(separator: ": ")
        let region = headers.first(name: "x-amz-bucket-region") ?? error?["Region"]?.text.nonEmpty
        switch (status, code) {
        case (429, _), (_, "SlowDown"), (_, "SlowDownRead"), (_, "SlowDownWrite"),
            (_, "RequestLimitExceeded"), (_, "Throttling"), (_, "ThrottlingException"),
            (_, "ThrottledException"), (_, "RequestThrottled"), (_, "RequestThrottledException"),
            (_, "TooManyRequestsException"), (_, "BandwidthLimitExceeded"):
            reason = .throttling(retryAfter: Self.retryAfter(headers))
        case (503, _) where headers.contains(name: "retry-after"):
            reason = .throttling(retryAfter: Self.retryAfter(headers))
        case (500, _), (502...504, _), (520...524, _), (408, _), (_, "InternalError"),
            (_, "ServiceUnavailable"),
            (_, "RequestTimeout"), (_, "OperationAborted"), (_, "ConditionalRequestConflict"),
            (_, "IncompleteBody"), (_, "BadDigest"), (_, "XAmzContentSHA256Mismatch"):
            reason = .fault
        case (307, _):
            reason = .redirect(location: headers.first(name: "location") ?? "")
        case (301, _), (_, "AuthorizationHeaderMalformed"), (_, "InvalidRegion"),
            (_, "IllegalLocationConstraintException"):
            reason = .refusal
            cause =
                region.map { "it is in the region \($0); set objects.region (\(cause))" }
                ?? "check objects.region and objects.endpoint (\(cause))"
        case (_, "RequestTimeTooSkewed"):
            let time = headers.first(name: "date").flatMap(S3TimeText.milliseconds(ofHeader:))
            reason = time.map { .wrongClock(serverTime: $0) } ?? .refusal
            cause = "the clock of this machine is wrong (\(cause))"
        case (_, "ExpiredToken"), (_, "InvalidToken"), (_, "InvalidTokenId"),
            (_, "TokenRefreshRequired"), (_, "InvalidAccessKeyId"), (_, "SignatureDoesNotMatch"):
            reason = .staleCredentials
        // Require `NoSuchKey`, because a plain 404 may come from a proxy and does not prove that the object is missing.
        case (404, "NoSuchKey"), (416, _):
            reason = .missing
        default:
            reason = .refusal
            if code.isEmpty { cause += " without an error of S3; check objects.endpoint" }
        }
    }

    var kind: ObjectStoreError.Kind {
        switch reason {
        case .fault, .silence: .unavailable
        case .throttling: .throttled
        case .redirect, .wrongClock, .staleCredentials, .cutRefusal, .refusal: .refused
        case .missing: .missing
        }
    }

    /// Returns a copy whose `cause` is one short line without any of the `secrets`, which a server might echo.
    func cleaned(of secrets: [Secret?]) -> AttemptFailure {
        let masked = secrets.compactMap { $0?.revealed.nonEmpty }
            .reduce(cause) { $0.replacingOccurrences(of: $1, with: "***", options: .literal) }
        let line = masked.unicodeScalars.prefix(Self.maximumCauseLength)
            .map { $0.properties.generalCategory == .control ? " " : $0 }
        return AttemptFailure(reason, String(String.UnicodeScalarView(line)))
    }

    private static let maximumCauseLength = 500

    private static func retryAfter(_ headers: HTTPHeaders) -> Duration? {
        headers.first(name: "retry-after").flatMap { UInt32($0) }.map { .seconds($0) }
    }
}
