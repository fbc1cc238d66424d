internal import AccessControl
internal import HTTPTypes
internal import Hummingbird
internal import JSONCoding
package import Limits
internal import MetricsModel
internal import NIOCore

/// Changes the limits of a tenant, as in Cortex, and shows their history.
///
/// Only operators should reach these paths. The overrides file says which limits can be changed.
package struct OverridesAPI: Sendable {
    private let editor: any OverridesEditing

    /// The maximum size in bytes of a body.
    static let maximumBodySize = 1 << 20
    /// The maximum number of versions in one response.
    static let maximumListed = 1000
    private static let path = "/api/v1/user-overrides"

    package init(editor: any OverridesEditing) { self.editor = editor }

    /// The routes for changes and their history; ``LimitsAPI`` serves the limits in force.
    var routes: [Route] {
        let comment = Route.Parameter(
            "comment",
            "the reason for the change, in the URL; it is saved in the history. The header `X-Engram-Author` names the author"
        )
        let changed = "the limits are changed; `ETag` is their new version"
        let outdated = "the version in the `If-Match` header is not the newest one"
        return [
            Route(
                [.post],
                [Self.path],
                for: .tenant,
                scope: .admin,
                "Sets limits of the tenant from a JSON object; a null value removes the override of that limit.",
                parameters: [comment],
                answers: [
                    200: changed,
                    412: outdated,
                    413: "the body is larger than \(Self.maximumBodySize >> 20) MiB",
                ],
                handler: merge
            ),
            Route(
                [.delete],
                [Self.path],
                for: .tenant,
                scope: .admin,
                "Removes the tenant's overrides of all limits that the API may change.",
                parameters: [comment],
                answers: [200: changed, 412: outdated]
            ) { try await edit($0, $1, .removeAll) },
            Route(
                [.get],
                [Self.path + "/history"],
                for: .tenant,
                scope: .admin,
                "Lists the changes of the tenant's limits, newest first.",
                parameters: [
                    .init("limit", "maximum number of changes, up to 1000; 100 by default"),
                    .init("before", "only changes before this version"),
                ],
                answers: [200: "`data` lists version, time, author, comment and changes"],
                handler: history
            ),
            Route(
                [.post],
                [Self.path + "/rollback"],
                for: .tenant,
                scope: .admin,
                "Restores an earlier version of the tenant's limits, and saves it as a new version.",
                parameters: [
                    .init("version", "a version from the history, in the URL", example: "3"),
                    comment,
                ],
                answers: [200: changed, 404: "the limits have no such version", 412: outdated],
                handler: rollBack
            ),
        ]
    }

    @Sendable private func merge(
        _ request: Request,
        _ context: APIContext
    ) async throws -> Response {
        guard let body = try await context.memory.body(of: request, limit: Self.maximumBodySize)
        else {
            throw APIError(
                .badData,
                "the limits have more than \(Self.maximumBodySize) bytes",
                status: .contentTooLarge
            )
        }
        guard let json = String(validating: body.readableBytesView, as: UTF8.self) else {
            throw APIError(.badData, "the limits are not UTF-8 text")
        }
        return try await edit(request, context, .merge(json: json))
    }

    @Sendable private func rollBack(
        _ request: Request,
        _ context: APIContext
    ) async throws -> Response {
        let parameters = FormParameters(urlOf: request, context)
        guard let version = try Self.number("version", parameters, in: 1...Int64.max) else {
            throw APIError.badParameter("version", "it is missing; the history lists the versions")
        }
        return try await edit(request, context, .restore(version: version))
    }

    private func edit(
        _ request: Request,
        _ context: APIContext,
        _ edit: OverridesEdit
    ) async throws -> Response {
        let version = try await editor.edit(
            edit,
            of: try context.tenant,
            expectedVersion: try Self.expectedVersion(request),
            author: try Self.author(of: request, context),
            comment: try Self.text(
                FormParameters(urlOf: request, context).first("comment"),
                "comment"
            )
        )
        var response = Response(status: .ok)
        response.headers[.eTag] = Self.tag(version)
        return response
    }

    @Sendable private func history(
        _ request: Request,
        _ context: APIContext
    ) async throws -> Response {
        let parameters = FormParameters(urlOf: request, context)
        let limit =
            try Self.number("limit", parameters, in: 1...Int64(Self.maximumListed)) ?? 100
        let versions = try await editor.history(
            of: try context.tenant,
            before: try Self.number("before", parameters, in: 1...Int64.max),
            limit: Int(limit)
        )
        return .json(.success(.array(versions.map(\.json))))
    }

    // MARK: Parameters

    private static let authorField = HTTPField.Name("X-Engram-Author")
    /// The maximum size in bytes of an author's name or a comment.
    private static let maximumTextSize = 1000

    static func tag(_ version: Int64) -> String { "\"\(version)\"" }

    /// The author of a change, from `X-Engram-Author`.
    ///
    /// A client can put any name into that header. So if the request has an access token, the result is the token's
    /// name followed by the header's value in parentheses.
    private static func author(of request: Request, _ context: APIContext) throws -> String {
        let named = try text(authorField.flatMap { request.headers[$0] }, "X-Engram-Author")
        guard let caller = context.caller else { return named }
        return try text(caller.name, "X-Engram-Author") + (named.isEmpty ? "" : " (\(named))")
    }

    private static func text(_ text: String?, _ name: String) throws -> String {
        let text = text ?? ""
        guard text.utf8.count <= maximumTextSize, !text.utf8.contains(0) else {
            throw APIError.badParameter(
                name,
                "it has more than \(maximumTextSize) bytes, or the character NUL"
            )
        }
        return text
    }

    private static func number(
        _ name: String,
        _ parameters: FormParameters,
        in range: ClosedRange<Int64>
    ) throws -> Int64? {
        guard let text = parameters.first(name) else { return nil }
        guard let number = Int64(text), range.contains(number) else {
            throw APIError.badParameter(
                name,
                "\"\(text)\" is not a number from \(range.lowerBound) to \(range.upperBound)"
            )
        }
        return number
    }

    /// The version in `If-Match`; nil if the header is missing or `*`.
    private static func expectedVersion(_ request: Request) throws -> Int64? {
        guard let text = request.headers[.ifMatch], text != "*" else { return nil }
        let digits = text.drop { $0 == "\"" }.prefix { $0 != "\"" }
        guard let version = Int64(digits), version >= 0 else {
            throw APIError(
                .badData,
                "If-Match: \(text.prefix(100)) is not a version; expected the value of ETag, such as \"7\""
            )
        }
        return version
    }
}

extension APIError {
    init(overrides error: OverridesError) {
        switch error {
        case .refused(let message): self.init(.badData, message)
        case .conflict(let current):
            self.init(
                .badData,
                "the limits were changed by another request; their version is now \(current)",
                status: .preconditionFailed
            )
        case .unknownVersion(let version):
            self.init(.notFound, "the limits of the tenant have no version \(version)")
        case .unavailable(let cause):
            self.init(.unavailable, "limits cannot be read or changed now: \(cause)")
        }
    }
}

extension OverridesVersion {
    fileprivate var json: JSON {
        let changes = changes.map { change -> JSON in
            [
                "limit": change.name, "from": JSON.verbatim(change.before ?? "null"),
                "to": JSON.verbatim(change.after ?? "null"),
            ]
        }
        return [
            "version": version, "changedAt": JSON.timestamp(changedAt), "author": author,
            "comment": comment, "changes": changes, "overrides": JSON.verbatim(document),
        ]
    }
}
