internal import AccessControl
internal import HTTPTypes
internal import Hummingbird
internal import JSONCoding
internal import MetricsModel
internal import Querying

/// Serves the web interface.
package struct WebAPI: Sendable {
    /// Facts about the server that the web interface needs before it sends its first API request.
    package struct Facts: Sendable {
        /// The version of Engram.
        package var version: String
        /// `none`, `header` or `token`.
        package var authentication: String
        /// The URL template for links to traces, with `{trace_id}` as the placeholder; empty if there is none.
        package var traceLink: String
        /// The URL template for links to a trace search; see the key `ui.traceSearch`.
        package var traceSearch = ""
        /// A sentence at the top of every page; empty if there is none.
        package var notice: String
        /// Whether this process also accepts writes.
        package var takesWrites: Bool
        /// The replication factor; the statistics across all tenants count each series this many times, once per
        /// replica.
        package var replicationFactor: Int

        package init(
            version: String,
            authentication: String,
            traceLink: String = "",
            notice: String = "",
            takesWrites: Bool,
            replicationFactor: Int = 1
        ) {
            self.version = version
            self.authentication = authentication
            self.traceLink = traceLink
            self.notice = notice
            self.takesWrites = takesWrites
            self.replicationFactor = replicationFactor
        }
    }

    private let facts: Facts
    /// The tenants that requests have named and that the server ignores.
    private let ignoredTenants: @Sendable () -> [String]
    /// A directory that is served instead of the embedded files; empty if there is none.
    private let directory: String

    /// - Parameters:
    ///   - directory: The path of a folder whose files are read again for each request. An empty path selects the files
    ///     that are embedded in the executable.
    ///   - ignoredTenants: See ``IgnoredTenants``.
    package init(
        facts: Facts,
        directory: String = "",
        ignoredTenants: @escaping @Sendable () -> [String] = { [] }
    ) {
        self.facts = facts
        self.ignoredTenants = ignoredTenants
        self.directory = directory
    }

    /// The routes of the web interface.
    ///
    /// They are not part of the API, so they are described in `docs/guides/web.md`.
    var routes: [Route] {
        [
            Route(
                [.get],
                ["/ui/{page}"],
                for: .anyone,
                "Shows a page of the web interface.",
                answers: [
                    200: "the page",
                    304: "the page still has the `ETag` that `If-None-Match` names",
                    404: "the folder of the web interface has no `index.html`",
                ]
            ) { request, _ in
                let files =
                    directory.isEmpty
                    ? try WebFiles.embedded.get() : try WebFiles.read(from: directory)
                return try WebDocument(facts, ignoredTenants: ignoredTenants(), files)
                    .response(to: request)
            },
            Route(
                [.get],
                ["/ui/files/{version}/**"],
                for: .anyone,
                "Sends a file of the web interface.",
                answers: [200: "the file", 404: "the web interface has no such file"]
            ) {
                try file($0, $1.parameters.getCatchAll().joined(separator: "/"))
            },
            Route(
                [.get],
                WebRedirect.paths,
                for: .anyone,
                "Leads to the web interface.",
                answers: [302: "`Location` names the corresponding page"]
            ) { request, _ in
                WebRedirect.response(to: request)
            },
            Route(
                [.get],
                ["/ui/caller"],
                for: .optionalTenants,
                showsOnlyVisible: true,
                "Tells for which tenants the request is, and what its access token may do.",
                answers: [200: "JSON with `name`, `tenants` and `scopes`"]
            ) { .json(Self.json($1)) },
        ]
    }

    private func file(_ request: Request, _ path: String) throws -> Response {
        let found =
            directory.isEmpty
            ? try WebFiles.embedded.get().files[path] : WebFiles.file(path, in: directory)
        guard let file = found, let type = WebFiles.contentType(of: path) else {
            throw APIError(.notFound, "the web interface has no file \(path)", status: .notFound)
        }
        var response = Response.text(file.text, contentType: type)
        if let compressed = file.compressed,
            request.headers[.acceptEncoding]?.contains("gzip") == true
        {
            response.body = ResponseBody(byteBuffer: compressed)
            response.headers[.contentEncoding] = "gzip"
        }
        response.headers[.vary] = "Accept-Encoding"
        response.headers[.cacheControl] = "public, max-age=31536000, immutable"
        WebDocument.protect(&response)
        return response
    }

    private static func json(_ context: APIContext) -> JSONBuffer {
        let caller = context.caller
        let tenants: [String]? =
            switch caller?.tenants {
            case .only(let tenants): tenants.map(\.name)
            case .all: nil
            // The request has no authenticated caller, but a proxy may have named tenants in the request.
            case nil: context.requestedTenants.map { [$0.text] }
            }
        return JSONBuffer([
            "name": caller?.name ?? "", "tenants": tenants?.json ?? JSON.null,
            "scopes": (caller?.scopes ?? []).map(\.rawValue).sorted(),
        ])
    }
}
