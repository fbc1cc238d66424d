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
            Labels that alerts get before they are sent, unless they have them; templates see them as \
            `$externalLabels`. `limits.externalLabels` adds labels for single tenants.
            """
        ),
        ConfigurationKey(
            "rules.tenantLabel",
            \.ruling.tenantLabel,
            .optionalAlertLabel,
            for: rulers,
            """
            The label that identifies the tenant in every alert that is sent; rules cannot override it. If this is \
            empty, alerts get the label `engram_tenant` once more than one tenant has had rules.
            """
        ),
        ConfigurationKey(
            "rules.alertmanagers",
            \.alerts.alertmanagers,
            .alertmanagers,
            for: rulers,
            masking: { AlertReceiverURL.masked(list: $0) },
            """
            URLs of Alertmanagers, such as `http://alertmanager:9093`, perhaps with a path, a user and a password. \
            All alerts go to every address that each host name resolves to. `dns+HOST:PORT` is the same; \
            `dnssrv+_web._tcp.alertmanager` finds hosts and ports in SRV records. Names are looked up again every 15 \
            seconds. Alerts wait while an Alertmanager does not answer.
            """
        ),
        ConfigurationKey(
            "rules.tenantAlertmanagers",
            \.alerts.tenantAlertmanagers,
            .alertmanagersOfTenants,
            for: rulers,
            masking: { AlertReceiverURL.masked(list: $0) },
            """
            Alertmanagers that get the alerts of one tenant instead of `rules.alertmanagers`, with URLs as there. A \
            tenant may have several entries.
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
            URLs that get alerts without an Alertmanager, in the JSON of its webhooks. Each is told when an alert \
            begins to fire or is resolved.
            """
        ),
        ConfigurationKey(
            "rules.tlsTrustRootsFile",
            \.alerts.tlsTrustRootsFile,
            .optionalPath,
            for: rulers,
            """
            PEM file with certificate authorities that are trusted beside those of the system when alerts are sent. \
            Changed files are loaded without a restart.
            """
        ),
        ConfigurationKey(
            "rules.tlsCertificateFile",
            \.alerts.tlsCertificateFile,
            .optionalPath,
            for: rulers,
            """
            PEM file with the certificate for Alertmanagers and webhooks that ask for one, and with any intermediate \
            certificates.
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
