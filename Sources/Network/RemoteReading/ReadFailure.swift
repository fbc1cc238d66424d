internal import JSONCoding
internal import RemoteWrite

/// The error for a failed request to the server that is being read.
package struct ReadFailure: Error, Equatable, CustomStringConvertible {
    /// The kind of failure, classified by the remedy that may help.
    package enum Kind: Sendable {
        /// A request for a shorter time range or for fewer series may succeed.
        case tooMuch
        /// A request for fewer series may succeed.
        case tooManySeries
        /// The failure is transient, so a retry may succeed.
        case transient
        /// The failure is permanent.
        case final
    }

    package var kind: Kind
    package var description: String
    /// The HTTP status of an error response; nil for other failures.
    package var status: Int?
    /// The retry delay that the server asks for, in seconds.
    var retryAfter: Int?

    /// The maximum number of bytes that are read from an error response.
    ///
    /// At most `maximumTextLength` characters of the error text are shown.
    private static let maximumBodySize = 64 << 10
    private static let maximumTextLength = 500

    init(_ kind: Kind, _ description: String) {
        self.kind = kind
        self.description = description
    }

    /// Reads and classifies an error response.
    init(_ reply: ServerReply) async {
        let body = (try? await reply.body(limit: Self.maximumBodySize)) ?? []
        let text =
            (try? JSONReader.read(body))?["error"]?.string ?? String(decoding: body, as: UTF8.self)
        self.init(status: reply.status, text: text)
        retryAfter = reply.retryAfter
    }

    /// Classifies an error by its status and its message, because servers use different statuses for an exceeded limit.
    init(status: Int, text: String) {
        let limit = Self.limit(namedIn: text)
        let kind: Kind =
            switch status {
            case 413, 504: .tooMuch
            case 400, 422: limit ?? .final
            // A 429 is a rate limit, unless its text mentions memory. A rate limit is transient, and splitting the
            // request would only increase the number of requests.
            case 429: text.contains("memory") ? .tooMuch : .transient
            case 500, 503: limit ?? .transient
            case 408, 499, 502: .transient
            default: .final
            }
        let words = text.split(whereSeparator: \.isWhitespace).joined(separator: " ")
        self.init(
            kind,
            "status \(status)" + (words.isEmpty ? "" : ": \(words.prefix(Self.maximumTextLength))")
        )
        self.status = status
    }

    init(_ error: ReadAnswerError) {
        let kind: Kind =
            switch error {
            case .tooLarge: .tooMuch
            case .text(let text): Self.limit(namedIn: text) ?? .transient
            case .cutOff, .checksum, .compression: .transient
            case .message, .labels, .resultCount: .final
            }
        self.init(kind, error.description)
    }

    /// The kind of limit that an error message of Engram, Prometheus, Cortex or Mimir names; nil for other errors.
    private static func limit(namedIn text: String) -> Kind? {
        let text = text.lowercased()
        let ofSeries = ["series_per_query", "series-per-query", "number of series", "series limit"]
        if ofSeries.contains(where: text.contains) { return .tooManySeries }
        let others = [
            "limit", "exceed", "too many", "too large", "larger than", "timed out", "timeout",
            "memory", "ask for", "shorter", "at most",
        ]
        // Engram's error "N ingesters did not answer, at most M may be missing" contains one of the phrases above, but
        // is not about a limit. Treat it as a limit error only if it also advises the client to ask for less.
        guard !text.contains("did not answer") || text.contains("ask for") else { return nil }
        return others.contains(where: text.contains) ? .tooMuch : nil
    }
}
