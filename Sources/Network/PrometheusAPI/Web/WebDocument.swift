internal import HTTPTypes
internal import Hummingbird

/// The HTML document that all pages of the web interface share.
struct WebDocument {
    private let text: String
    /// The `ETag`, which changes with the files and with the facts embedded in the page.
    private let tag: String

    /// Fills the versioned file paths and the server's facts into `index.html`.
    init(_ facts: WebAPI.Facts, ignoredTenants: [String], _ files: WebFiles) throws {
        guard let template = files.files["index.html"]?.text else {
            throw APIError(.notFound, "index.html is missing", status: .notFound)
        }
        let folder = "files/\(files.version)/"
        text =
            template
            .replacing("files/", with: folder)
            .replacing("FACTS", with: HTMLText.escaped(Self.json(facts, ignoredTenants)))
        tag = "\"\(WebFiles.checksum(of: [text]))\""
    }

    func response(to request: Request) -> Response {
        let isKnown = request.headers[.ifNoneMatch]?.contains(tag) == true
        var response =
            isKnown
            ? Response(status: .notModified)
            : Response.text(text, contentType: "text/html; charset=utf-8")
        response.headers[.eTag] = tag
        response.headers[.cacheControl] = "no-cache"
        Self.protect(&response)
        return response
    }

    /// Adds security headers, so that metric data can never run as a script and the page contacts no other server.
    static func protect(_ response: inout Response) {
        for (name, value) in protection { response.headers[name] = value }
    }

    private static let protection: [(HTTPField.Name, String)] = [
        ("Content-Security-Policy", policy), ("X-Content-Type-Options", "nosniff"),
        ("Referrer-Policy", "no-referrer"), ("Cross-Origin-Opener-Policy", "same-origin"),
    ].compactMap { name, value in HTTPField.Name(name).map { ($0, value) } }

    private static let policy = [
        "default-src 'none'", "script-src 'self'", "style-src 'self'", "img-src 'self' data:",
        "connect-src 'self'", "worker-src 'self'", "form-action 'none'", "base-uri 'none'",
        "frame-ancestors 'none'", "require-trusted-types-for 'script'",
        "trusted-types engram-worker",
    ].joined(separator: "; ")

    private static func json(_ facts: WebAPI.Facts, _ ignoredTenants: [String]) -> String {
        var json = JSONBuffer()
        json.raw("{\"version\":")
        json.string(facts.version)
        json.raw(",\"authentication\":")
        json.string(facts.authentication)
        json.raw(",\"traceLink\":")
        json.string(facts.traceLink)
        json.raw(",\"traceSearch\":")
        json.string(facts.traceSearch)
        json.raw(",\"notice\":")
        json.string(facts.notice)
        json.raw(",\"takesWrites\":")
        json.boolean(facts.takesWrites)
        json.raw(",\"replicationFactor\":")
        json.integer(Int64(facts.replicationFactor))
        json.raw(",\"ignoredTenants\":")
        json.list(ignoredTenants) { $0.string($1) }
        json.raw("}")
        return String(buffer: json.bytes)
    }
}
