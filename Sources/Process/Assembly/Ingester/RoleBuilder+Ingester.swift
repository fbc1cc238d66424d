internal import ClusterInterface
internal import Ingestion
internal import Machine
internal import PromQL
internal import ServiceLifecycle
internal import Telemetry

extension RoleBuilder {
    /// Creates the ingester of this process, and opens its write-ahead log.
    func ingesterNode(flushShare: @escaping @Sendable () -> FlushShare?) throws -> IngesterNode {
        var settings = settings
        settings.ingestion.ledger = ledger
        settings.ingestion.crashGuard = crashGuard(file: "running-flushes")
        let node = try IngesterNode(
            settings,
            limits: limits,
            store: store,
            environment: environment,
            flushShare: flushShare,
            logger: logger
        )
        // Pass the PromQL parser, because deletion requests store their selectors as PromQL text.
        node.ingester.readDeletions(from: store) { try Parser.storedMatchers($0) }
        return node
    }

    /// The services that flush completed time windows, monitor the log and the memory, and write checkpoints.
    func maintenance(of node: IngesterNode, _ readiness: Readiness) -> [any Service] {
        // Check for due flushes every 30 s, or 24 times per block duration if that is more often.
        let interval = min(
            .seconds(30),
            Duration.milliseconds(settings.ingestion.blockDuration) / 24
        )
        return [
            FlushService(ingester: node.ingester, interval: interval, clock: clock, logger: logger),
            node.watch(readiness), node.checkpoints,
        ]
    }
}
