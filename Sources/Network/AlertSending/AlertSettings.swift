internal import CHashing
package import MetricsModel

/// Where alerts go.
package struct AlertSettings: Sendable, Equatable {
    /// The base URLs of the Alertmanagers that all tenants share, without `/api/v2/alerts`.
    package var alertmanagers: [AlertReceiverURL] = []
    /// The Alertmanagers of individual tenants, which are used instead of the shared ``alertmanagers``.
    package var tenantAlertmanagers: [TenantID: [AlertReceiverURL]] = [:]
    /// The file with the bearer token for the shared ``alertmanagers``; empty if there is none.
    package var alertmanagerTokenFile = ""
    package var webhooks: [AlertReceiverURL] = []
    /// The file with certificate authorities that are trusted in addition to the system's.
    package var tlsTrustRootsFile = ""
    /// The file with the client certificate; it and ``tlsKeyFile`` must be both set or both empty.
    package var tlsCertificateFile = ""
    package var tlsKeyFile = ""

    package init() {}

    /// Hashes that identify the webhooks in stored alert states; the URLs are secret and must not be stored.
    package var webhookIDs: [String] {
        webhooks.map { url in
            let bytes = Array((url.origin + url.path).utf8)
            return String(engram_xxh3_64(bytes, bytes.count), radix: 16)
        }
    }
}
