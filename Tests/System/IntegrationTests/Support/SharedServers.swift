import ProcessSupport
import Synchronization
import Testing

/// One `engram` and one cluster for all tests that neither configure, flush nor stop their server.
///
/// Each starts when it is first needed. Each call returns a tenant that no other test has.
enum SharedServers {
    /// The clients of one tenant in the shared cluster.
    struct Cluster {
        let tenant: String
        let distributors: [TenantClient]
        let queriers: [TenantClient]
    }

    private static let runningEngram = Mutex<EngramProcess?>(nil)
    private static let runningCluster = Mutex<LocalCluster?>(nil)
    private static let tenantCount = Atomic(0)

    static func engram() throws -> TenantClient {
        try runningEngram.withLock { running in
            let engram = try running ?? EngramProcess.single(["--auth-mode", "header"])
            running = engram
            return TenantClient(port: engram.port, tenant: newTenant())
        }
    }

    static func cluster() throws -> Cluster {
        try runningCluster.withLock { running in
            // Its ring never changes, and it is idle most of the time.
            let cluster = try running ?? LocalCluster(pollInterval: "2s")
            running = cluster
            let tenant = newTenant()
            return Cluster(
                tenant: tenant,
                distributors: cluster.distributors.map {
                    TenantClient(port: $0.port, tenant: tenant)
                },
                queriers: cluster.queriers.map { TenantClient(port: $0.port, tenant: tenant) }
            )
        }
    }

    /// Checks that the servers have survived all tests, ends them and removes their folders.
    static func stop() {
        runningEngram.withLock { running in
            if let engram = running { #expect(engram.isRunning, "\(engram.log)") }
            running = nil
        }
        runningCluster.withLock { running in
            for process in running?.all ?? [] { #expect(process.isRunning, "\(process.log)") }
            running = nil
        }
    }

    private static func newTenant() -> String {
        "test-\(tenantCount.add(1, ordering: .relaxed).newValue)"
    }
}
