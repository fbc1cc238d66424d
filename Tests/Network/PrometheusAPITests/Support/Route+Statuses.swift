import AccessControl
import HTTPTypes
import Hummingbird
import Testing

@testable import PrometheusAPI

extension Route {
    /// The statuses that the reference documents once for all routes, and that a route need not list.
    private static let commonStatuses: Set<Int> = [400, 401, 422, 429, 431, 499, 500, 503]

    /// Returns a copy that fails the current test if it returns a status that the route does not describe.
    ///
    /// Routes that describe no status are not checked. Neither are gRPC routes, because a middleware replaces their
    /// status.
    func checkingStatuses() -> Route {
        guard !answers.isEmpty, !isGRPC else { return self }
        var copy = Route(
            methods,
            paths,
            for: access,
            changesState: changesState,
            scope: scope,
            showsOnlyVisible: showsOnlyVisible,
            summary,
            parameters: parameters,
            answers: answers,
            failure: { error, request in
                let response = self.failure(error, request)
                // The reference documents the refusals of access tokens once for all routes.
                if !(error is AccessRefusal) { self.check(response, to: request) }
                return response
            },
            handler: { request, context in
                let response = try await self.handler(request, context)
                self.check(response, to: request)
                return response
            }
        )
        copy.otherScope = otherScope
        return copy
    }

    private func check(_ response: Response, to request: Request) {
        let status = response.status.code
        if Self.commonStatuses.contains(status) { return }
        if answers.contains(where: { $0.key == status }) { return }
        // The reference documents the refusals of forms once for all routes.
        let mayHaveForm = request.method == .post || request.method == .put
        if mayHaveForm, status == 413 || status == 415 { return }
        Issue.record("\(request.method.rawValue) \(paths[0]) does not describe status \(status)")
    }
}
