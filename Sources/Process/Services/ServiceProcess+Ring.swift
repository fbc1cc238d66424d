internal import Assembly
internal import ClusterInterface
internal import ClusterTransport
internal import ConfigurationText
internal import Credentials
internal import HashRing
internal import Machine
internal import Querying
internal import Settings
internal import Telemetry

/// The calls between the processes of a cluster.
extension ServiceProcess {
    var transport: TransportSettings {
        var result = TransportSettings()
        result.writeTimeout = settings.roles.writeTimeout
        result.readTimeout = .milliseconds(settings.roles.querying.timeout)
        // Only an ingester needs to scale the limit on pending write bytes to its memory. A distributor keeps the
        // default, because its pending writes already count against the in-flight limit of their tenant.
        if configuration.executable == .ingester {
            result.maximumPendingBytes = settings.roles.writeQueueSize
        }
        result.answerWindowSize = min(result.answerWindowSize, settings.roles.callBufferSize)
        result.pieceSize = min(result.pieceSize, settings.roles.callBufferSize)
        result.maximumConnections = fileLimit.rpcConnections
        result.security = security.transport
        result.writesForClients = configuration.executable != .querier
        return result
    }

    func ingesterClients() -> ClientPoolService {
        let pool = IngesterClientPool(
            settings: transport,
            positions: store.positions,
            logger: logger
        )
        return ClientPoolService(pool: pool) { [readiness, protection = security.protection] in
            if let protection { readiness.set(RPCSecurity.condition, protection($0)) }
        }
    }
}
