internal import HTTPTypes
internal import Hummingbird
internal import NIOCore

extension FormParameters {
    /// Reads the parameters of a form in the body, and then those of the URL.
    ///
    /// - Throws: An ``APIError`` with status 415 if the body is not a form.
    init(of request: Request, _ context: APIContext) async throws {
        self.init(declared: context.declaredParameters)
        if request.method == .post || request.method == .put {
            let body = try await Self.body(of: request, context)
            if body.readableBytes > 0 { try add(body, request.headers) }
        }
        guard let query = request.uri.query else { return }
        try Self.checkCount(in: query.utf8)
        add(urlEncoded: query)
    }

    /// The maximum number of parameters; each takes far more memory than its encoded form.
    private static let maximumCount = 100_000

    private static func body(of request: Request, _ context: APIContext) async throws -> ByteBuffer
    {
        let limit = context.maxUploadSize
        guard let body = try await context.memory.body(of: request, limit: limit) else {
            throw APIError(
                .badData,
                "the form has more than \(limit) bytes",
                status: .contentTooLarge
            )
        }
        return body
    }

    private static func checkCount(in text: some Sequence<UInt8>) throws(APIError) {
        guard text.count(where: { $0 == UInt8(ascii: "&") }) >= maximumCount else { return }
        throw APIError(.badData, "the request has more than \(maximumCount) parameters")
    }

    /// Adds the parameters in a body, which is read as a URL-encoded form if it has no content type.
    private mutating func add(_ body: ByteBuffer, _ headers: HTTPFields) throws(APIError) {
        if let coding = headers[.contentEncoding], coding.lowercased() != "identity" {
            throw Self.unsupported("Content-Encoding \"\(coding)\"; forms are sent uncompressed")
        }
        let type = ParameterizedValue(headers[.contentType] ?? Self.urlEncoded)
        switch type.value {
        case Self.urlEncoded:
            try Self.checkCount(in: body.readableBytesView)
            add(urlEncoded: String(buffer: body))
        case Self.multipart:
            guard let boundary = type.parameters["boundary"], !boundary.isEmpty,
                let fields = MultipartForm.fields(of: body.readableBytesView, boundary: boundary)
            else { throw APIError(.badData, "the body is not a complete \(Self.multipart)") }
            for field in fields { add(field.name, field.value) }
        default:
            throw Self.unsupported(
                "Content-Type \"\(type.value)\"; expected \(Self.urlEncoded) or \(Self.multipart)"
            )
        }
    }

    private static let urlEncoded = "application/x-www-form-urlencoded"
    private static let multipart = "multipart/form-data"

    private static func unsupported(_ what: String) -> APIError {
        APIError(.badData, "unsupported \(what)", status: .unsupportedMediaType)
    }
}
