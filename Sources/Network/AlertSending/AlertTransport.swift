internal import AsyncHTTPClient
internal import JSONCoding
internal import MetricsModel
internal import NIOCore
internal import NIOHTTP1
internal import OutgoingHTTP
internal import Ruling

/// Sends alerts as JSON, either to Alertmanager's API or to a webhook in Alertmanager's webhook format.
struct AlertTransport: Sendable {
    let requests: OutgoingRequests
    let credentials: AlertCredentials
    /// The URL at which users reach Engram or Grafana.
    let externalURL: String

    /// The maximum number of bytes that are read from the body of an error response.
    private static let maximumTextSize = 4096

    /// Sends the alerts that are queued for a receiver, until the receiver is removed or the process stops.
    func serve(_ receiver: AlertReceiver, at endpoint: AlertEndpoint) async {
        // Ignore the error, because it can only come from closing the connections.
        try? await requests.withClient(for: endpoint.text, address: endpoint.server?.address) {
            client in
            await receiver.run { batch, tenant in
                try await client.send(request(batch, of: tenant, to: endpoint)) { response in
                    try await Self.check(response, from: endpoint)
                }
            }
        }
    }

    private func request(
        _ batch: AlertBatch,
        of tenant: TenantID,
        to endpoint: AlertEndpoint
    ) -> HTTPClientRequest {
        credentials.refresh()
        let url = endpoint.url
        var request = HTTPClientRequest(url: endpoint.text)
        request.method = .POST
        request.headers.add(name: "content-type", value: "application/json")
        request.headers.add(name: "x-scope-orgid", value: tenant.name)
        if let user = url.user {
            request.setBasicAuth(username: user, password: url.password ?? "")
        }
        if endpoint.getsToken, let token = credentials.token {
            request.headers.replaceOrAdd(name: "authorization", value: "Bearer \(token)")
        }
        request.tlsConfiguration = url.scheme == "https" ? credentials.tls : nil
        let content =
            endpoint.isWebhook
            ? WebhookContent(batch: batch, tenant: tenant, externalURL: externalURL).json
            : .array(batch.alerts.map(Self.json))
        request.body = .bytes(ByteBuffer(string: content.text()))
        return request
    }

    /// An alert in the form of Alertmanager's API.
    private static func json(_ alert: AlertNotification) -> JSON {
        [
            "annotations": alert.annotations,
            "endsAt": AlertText.time(alert.endsAt),
            "generatorURL": alert.generatorURL,
            "labels": alert.labels,
            "startsAt": AlertText.time(alert.startsAt),
        ]
    }

    private static func check(
        _ response: HTTPClientResponse,
        from endpoint: AlertEndpoint
    ) async throws {
        let status = response.status.code
        if (200..<300).contains(status) {
            // A webhook may respond with any body. But if a supposed Alertmanager responds with a web page, its URL is
            // wrong.
            guard !endpoint.isWebhook, await isWebPage(response) else { return }
            throw AlertsRefused(status: status, detail: "a web page answers, not an Alertmanager")
        }
        if let location = response.headers.first(name: "location"), (300..<400).contains(status) {
            // Drop the query string, because it may repeat the secret URL of a webhook.
            let target = location.prefix { $0 != "?" }
            throw AlertsRefused(status: status, detail: "a redirect to \(target) is not followed")
        }
        let text = try? await response.body.collect(upTo: maximumTextSize)
        throw AlertsRefused(status: status, detail: text.map { String(buffer: $0) } ?? "")
    }

    /// Whether a response is a web page; the content type is not enough, because some servers label every text as HTML.
    private static func isWebPage(_ response: HTTPClientResponse) async -> Bool {
        let type = response.headers.first(name: "content-type") ?? ""
        guard type.lowercased().hasPrefix("text/html") else { return false }
        var parts = response.body.makeAsyncIterator()
        guard let first = try? await parts.next() else { return false }
        return first.readableBytesView.contains(UInt8(ascii: "<"))
    }
}
