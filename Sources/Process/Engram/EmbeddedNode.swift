internal import Assembly
internal import ClusterInterface
internal import EmbeddedStorage
internal import Foundation
internal import Ingestion
internal import Logging
internal import ServiceLifecycle
internal import StorageSchema
internal import Telemetry

/// The roles of a single-process server on an SQLite file, whose background services run in a separate task.
struct EmbeddedNode: Sendable {
    let roles: SingleNode
    let gate = CallGate()
    private let group: ServiceGroup
    /// The task that runs the services; it ends after all files are closed.
    private let background: Task<Void, any Error>

    /// Opens the node, and returns when the log has been replayed.
    static func open(
        _ directory: String,
        limits: LimitsTable,
        logger: Logger
    ) async throws -> EmbeddedNode {
        var settings = RoleSettings()
        settings.directory = try absolutePath(directory)
        settings.instanceID = "embedded"
        settings.fitBudgets(to: .all)
        let store = try EmbeddedStore(path: settings.defaultStorePath, settings: .alone)
        let builder = RoleBuilder(
            settings,
            store: store,
            environment: .machine(directory: settings.directory),
            limits: limits,
            retention: { limits.limits(for: $0).retentionPolicy },
            logger: logger
        )
        let roles: SingleNode
        do {
            try await store.migrate()
            roles = try SingleNode(builder, store: store, readiness: Readiness())
        } catch {
            await release(builder, store)
            throw error
        }
        let node = EmbeddedNode(roles, builder, store, logger: logger)
        do {
            try await node.waitForReplay()
        } catch {
            // If the background work has failed, `close()` throws its error, which is the real cause.
            try await node.close()
            throw error
        }
        return node
    }

    private init(
        _ roles: SingleNode,
        _ builder: RoleBuilder,
        _ store: EmbeddedStore,
        logger: Logger
    ) {
        self.roles = roles
        group = ServiceGroup(services: roles.services + roles.replay, logger: logger)
        // The task is detached, so that its work does not become part of the caller's trace.
        background = Task.detached { [group, gate] in
            var failure: MetricsStoreError?
            do {
                try await group.run()
            } catch let error as ServiceGroupError where error.errorCode == .alreadyFinished {
                // The store was closed before the services started, which is not a failure.
            } catch {
                failure = .failed(cause: "\(error)")
            }
            await gate.close(with: failure ?? .closed)
            await roles.close()
            await Self.release(builder, store)
            if let failure { throw failure }
        }
    }

    /// Waits for the calls that are under way, stops the background work and closes all files.
    func close() async throws {
        await gate.close(with: .closed)
        await group.triggerGracefulShutdown()
        try await background.value
    }

    private func waitForReplay() async throws {
        while try await gate.pass({ !roles.ingester.life.takesReads }) {
            try await Task.sleep(for: .milliseconds(5))
        }
    }

    /// Makes a path absolute, because the working directory may change and SQLite would read `file:…` as a URI.
    private static func absolutePath(_ path: String) throws(MetricsStoreError) -> String {
        guard !path.isEmpty, !path.utf8.contains(0) else { throw .invalidDirectory(path) }
        guard path.utf8.first != UInt8(ascii: "/") else { return path }
        let current = FileManager.default.currentDirectoryPath
        guard !current.isEmpty else { throw .invalidDirectory(path) }
        return current + "/" + path
    }

    private static func release(_ builder: RoleBuilder, _ store: EmbeddedStore) async {
        await store.close()
        await builder.environment.threads.stop()
    }
}
