internal import AccessControl
internal import AlertSending
internal import Assembly
internal import ClusterInterface
internal import ClusterMembership
internal import Compaction
internal import ConfigurationText
internal import Distribution
internal import Ingestion
internal import Querying
internal import RemoteWrite

/// Finds settings that contradict each other.
enum Contradictions {
    /// Checks the keys of the given executable for contradictions.
    ///
    /// Of the keys that contradict each other, the error names the one that is easiest to change.
    static func check(
        executable: Executable,
        settings: ServiceSettings,
        sources: [String: ValueSource]
    ) throws(ConfigurationError) {
        for key in ConfigurationKey.all(for: executable) {
            guard let reason = reason(against: key.name, settings, executable) else { continue }
            throw .contradiction(
                key: key.name,
                value: key.property.text(settings),
                source: sources[key.name] ?? .standard,
                reason: reason
            )
        }
    }

    /// Returns an error message if the TLS file for `key` is not set although another TLS file of the same port is set.
    ///
    /// - Parameters:
    ///   - files: The paths of the port's TLS files, by configuration key.
    ///   - needs: The files that TLS needs on that port, as text for the message.
    private static func missingFile(
        _ key: String,
        _ files: [String: String],
        _ needs: String
    ) -> String? {
        guard files[key] == "", let other = files.filter({ $0.value != "" }).keys.min() else {
            return nil
        }
        return "expected a file, since \(other) is set: TLS needs \(needs)"
    }

    /// Explains how the value of `key` contradicts another key of the same section; nil if there is no contradiction.
    private static func reason(against key: String, _ auth: AuthSettings) -> String? {
        let isSet = [
            "auth.jwtKeySet": !auth.jwtKeySet.isEmpty,
            "auth.meshProxies": !auth.mesh.proxies.isEmpty,
            "auth.meshIdentities": !auth.mesh.rules.isEmpty,
        ]
        if isSet[key] == true {
            return auth.mode == .token ? nil : "it needs auth.mode token"
        }
        if key == "auth.jwtKeySet" {
            return auth.jwt == JWTPolicy()
                ? nil : "expected a file or a URL, since other keys auth.jwt… are set"
        }
        return isSet["auth.meshProxies"] == isSet["auth.meshIdentities"]
            ? nil : "expected a value: auth.meshProxies and auth.meshIdentities need each other"
    }

    /// Explains how the value of `key` contradicts another key; nil if there is no contradiction.
    private static func reason(
        against key: String,
        _ settings: ServiceSettings,
        _ executable: Executable
    ) -> String? {
        switch key {
        case "rpc.tlsCertificateFile", "rpc.tlsKeyFile", "rpc.tlsTrustRootsFile":
            let rpc = settings.rpc
            return missingFile(
                key,
                [
                    "rpc.tlsCertificateFile": rpc.tlsCertificateFile,
                    "rpc.tlsKeyFile": rpc.tlsKeyFile,
                    "rpc.tlsTrustRootsFile": rpc.tlsTrustRootsFile,
                ],
                "a certificate, a key and authorities"
            )
        case "http.tlsCertificateFile", "http.tlsKeyFile":
            let http = settings.http
            return missingFile(
                key,
                [
                    "http.tlsCertificateFile": http.tlsCertificateFile,
                    "http.tlsKeyFile": http.tlsKeyFile,
                    "http.tlsTrustRootsFile": http.tlsTrustRootsFile,
                ],
                "a certificate and a key"
            )
        case "rules.tlsCertificateFile", "rules.tlsKeyFile":
            let alerts = settings.alerts
            return missingFile(
                key,
                [
                    "rules.tlsCertificateFile": alerts.tlsCertificateFile,
                    "rules.tlsKeyFile": alerts.tlsKeyFile,
                ],
                "a certificate and a key"
            )
        case "rpc.tlsServerName":
            return settings.rpc.tlsServerName.isEmpty || settings.rpc.hasTLS
                ? nil : "without rpc.tlsTrustRootsFile there is no certificate to check"
        case "auth.jwtKeySet", "auth.meshProxies", "auth.meshIdentities":
            return reason(against: key, settings.auth)
        case "store.url":
            guard executable != .engram, case .sqlite = settings.store.url else { return nil }
            return "the processes of a cluster share a store; expected "
                + "postgres://user:password@host:port/database"
        case "ring.replicationFactor":
            guard executable == .engram, settings.roles.membership.replicationFactor != 1 else {
                return nil
            }
            return "engram has only one ingester; expected 1"
        case "ring.advertise":
            guard settings.ring.advertise?.isWildcard == true else { return nil }
            return "other processes cannot connect to it; expected the address of one interface"
        case "ring.heartbeatTimeout":
            guard executable == .ingester,
                settings.roles.membership.heartbeatTimeout < settings.roles.membership
                    .heartbeatInterval * 3
            else { return nil }
            return "expected at least three times ring.heartbeatInterval, which is "
                + ConfigurationDuration.format(settings.roles.membership.heartbeatInterval)
        case "querier.roles":
            return settings.roles.querier.roles.isEmpty ? "expected at least one role" : nil
        case "compactor.grace":
            let timeout = Duration.milliseconds(settings.roles.querying.timeout)
            guard settings.roles.compactor.grace <= timeout else { return nil }
            return "expected more than querier.timeout, which is "
                + ConfigurationDuration.format(timeout)
        case "distributor.maxDecodedSize":
            let size = settings.roles.distributor.maximumRequestSize
            guard settings.roles.distributor.requestLimits.maximumBodySize < size else {
                return nil
            }
            return
                "expected at least distributor.maxRequestSize, which is \(ByteCount(bytes: size))"
        case "haTracker.failoverTimeout":
            let tracker = settings.roles.haTracker
            // Compute the longest time until another distributor learns of a request from the elected replica. The
            // factor 6/5 allows for up to 20% jitter in the poll interval.
            let known =
                tracker.updateTimeoutMilliseconds + tracker.updateJitterMilliseconds
                + tracker.pollMilliseconds * 6 / 5
            guard tracker.failoverTimeoutMilliseconds <= known else { return nil }
            return
                "expected more than haTracker.updateTimeout, haTracker.updateJitter and 1.2 times "
                + "haTracker.pollInterval together, which are "
                + ConfigurationDuration.format(.milliseconds(known))
        case "limits.haReplicaLabel":
            guard settings.limits.haReplicaLabel == settings.limits.haClusterLabel else {
                return nil
            }
            return "expected another label than limits.haClusterLabel"
        case "distributor.tenantFromLabel":
            return settings.auth.mode == .none && !settings.roles.distributor.tenantLabels.isEmpty
                ? "it needs auth.mode header or token" : nil
        case "querier.diskCacheSize":
            let size = settings.roles.querier.diskCacheSize
            return size == 0 || size >= 16_777_216 ? nil : "expected 0 or at least 16777216"
        case "ingester.blockDuration":
            return 86_400_000 % settings.roles.ingestion.blockDuration == 0
                ? nil : "24h must be a multiple of it"
        case "telemetry.selfMonitoringTenant":
            guard settings.auth.mode == .none, settings.telemetry.selfMonitoringInterval > .zero,
                settings.telemetry.selfMonitoringTenant != settings.auth.noneTenant
            else { return nil }
            return "with auth.mode none, only the tenant \(settings.auth.noneTenant) can be queried"
        default: return settings.objects.reason(against: key)
        }
    }
}
