internal import AccessControl
internal import Distribution
internal import HTTPTypes
internal import Hummingbird
internal import RemoteWrite

/// The HTTP routes for writes; this file handles remote write, and the `PushAPI+…` files handle the other protocols.
package struct PushAPI: Sendable {
    let endpoint: WriteEndpoint

    package init(_ endpoint: WriteEndpoint) { self.endpoint = endpoint }

    var routes: [Route] {
        [
            Route(
                [.post],
                // The write paths of Cortex, of older Cortex versions, and of Prometheus.
                ["/api/v1/push", "/api/prom/push"] + QueryAPI.paths("write"),
                for: .tenant,
                scope: .write,
                "Stores what Prometheus sends by remote write 1.0 or 2.0.",
                answers: WriteResponse.answers,
                failure: WriteResponse.response(to:of:),
                handler: push
            )
        ]
    }

    @Sendable private func push(_ request: Request, _ context: APIContext) async throws -> Response
    {
        let version = try WriteContent.version(request.headers)
        let reader = BodyReader(version, try WriteContent.compression(request.headers))
        do {
            let outcome = try await endpoint.store(
                request,
                context,
                with: reader,
                mayExpand: false
            )
            // A remote write 2.0 client compares the counts of written data with what it has sent, so refused exemplars
            // have to be reported as an error. Refused metadata, and refused exemplars in 1.0, need no error, because
            // no client checks those counts.
            var response = WriteResponse.response(to: outcome, needsAllExemplars: version == .two)
            // Omit the counts from a successful 1.0 response, because they do not include refused exemplars. Prometheus
            // reads the counts even in 1.0, and would report those exemplars as failed.
            if version == .two || response.status.kind != .successful {
                Self.setCounts(of: outcome, on: &response)
            }
            return response
        } catch {
            // Send the counts even with an error. Without them, a remote write 2.0 client would conclude that the
            // server supports only 1.0.
            var response = WriteResponse.response(to: error, of: request)
            Self.setCounts(of: PushOutcome(), on: &response)
            return response
        }
    }

    /// Sets the `X-Prometheus-Remote-Write-*-Written` headers; data that the tenant's settings drop counts as written.
    private static func setCounts(of outcome: PushOutcome, on response: inout Response) {
        let dropped = outcome.dropped
        set(Self.samplesWritten, outcome.samplesWritten + dropped.samples, on: &response)
        set(Self.histogramsWritten, outcome.histogramsWritten + dropped.histograms, on: &response)
        set(Self.exemplarsWritten, outcome.exemplarsWritten + dropped.exemplars, on: &response)
    }

    private static func set(_ name: HTTPField.Name?, _ count: Int, on response: inout Response) {
        if let name { response.headers[name] = String(count) }
    }

    private static let samplesWritten = HTTPField.Name(
        "X-Prometheus-Remote-Write-Samples-Written"
    )
    private static let histogramsWritten = HTTPField.Name(
        "X-Prometheus-Remote-Write-Histograms-Written"
    )
    private static let exemplarsWritten = HTTPField.Name(
        "X-Prometheus-Remote-Write-Exemplars-Written"
    )
}
