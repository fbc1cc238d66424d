internal import AlertSending
internal import ConfigurationText
internal import MetricsModel
internal import Ruling

extension RulesSettings {
    /// The keys for sending alerts.
    static let alertKeys = [
        ConfigurationKey(
            "rules.externalLabels",
            \.rules.externalLabels,
            .labels,
            for: rulers,
            """
            Labels that are added to outgoing alerts, unless an alert already has a label of the same name. Templates \
            see them as `$externalLabels`. `limits.externalLabels` adds labels for individual tenants.
            """
        ),
        ConfigurationKey(
            "rules.tenantLabel",
            \.ruling.tenantLabel,
            .optionalAlertLabel,
            for: rulers,
            """
            The label that identifies the tenant in every alert that is sent; rules cannot override it. If this is \
            empty, alerts have no such label until a second tenant gets rules. From then on, new alerts get the label \
            `engram_tenant`.
            """
        ),
        ConfigurationKey(
            "rules.alertmanagers",
            \.alerts.alertmanagers,
            .alertmanagers,
            for: rulers,
            masking: { AlertReceiverURL.masked(list: $0) },
            """
            URLs of Alertmanagers, such as `http://alertmanager:9093`, optionally with a path, a user and a password. \
            Engram sends all alerts to every address that a host name resolves to, whether or not the entry has the \
            prefix `dns+`. An entry such as `dnssrv+_web._tcp.alertmanager` finds hosts and ports in SRV records. \
            Names are looked up again every 15 seconds. Alerts are queued while an Alertmanager does not respond.
            """
        ),
        ConfigurationKey(
            "rules.tenantAlertmanagers",
            \.alerts.tenantAlertmanagers,
            .alertmanagersOfTenants,
            for: rulers,
            masking: { AlertReceiverURL.masked(list: $0) },
            """
            Per-tenant Alertmanagers, which replace `rules.alertmanagers` for the named tenant. Both settings accept \
            the same forms of URL. A tenant may have several entries.
            """
        ),
        ConfigurationKey(
            "rules.alertmanagerTokenFile",
            \.alerts.alertmanagerTokenFile,
            .optionalPath,
            for: rulers,
            "File with the bearer token for `rules.alertmanagers`. It is read again when it changes."
        ),
        ConfigurationKey(
            "rules.webhooks",
            \.alerts.webhooks,
            .webhooks,
            for: rulers,
            holdsSecret: true,
            """
            URLs that Engram notifies directly when an alert starts firing or is resolved, so that no Alertmanager is \
            needed. The requests use Alertmanager's webhook JSON format.
            """
        ),
        ConfigurationKey(
            "rules.tlsTrustRootsFile",
            \.alerts.tlsTrustRootsFile,
            .optionalPath,
            for: rulers,
            """
            PEM file with certificate authorities to trust, in addition to the system's, when Engram sends alerts. \
            Changed files are loaded without a restart.
            """
        ),
        ConfigurationKey(
            "rules.tlsCertificateFile",
            \.alerts.tlsCertificateFile,
            .optionalPath,
            for: rulers,
            """
            PEM file with the client certificate and any intermediate certificates, for Alertmanagers and webhooks \
            that require mutual TLS.
            """
        ),
        ConfigurationKey(
            "rules.tlsKeyFile",
            \.alerts.tlsKeyFile,
            .optionalPath,
            for: rulers,
            "PEM file with the private key of the certificate, without a passphrase."
        ),
    ]
}
