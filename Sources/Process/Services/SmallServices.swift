internal import ClusterTransport
internal import Distribution
internal import ServiceLifecycle
internal import ServiceSupport

/// Runs the connections to the ingesters until the process stops.
struct ClientPoolService: Service {
    let pool: IngesterClientPool

    func run() async throws {
        await withGracefulShutdownHandler {
            await pool.run()
        } onGracefulShutdown: {
            pool.shutdown()
        }
    }
}

/// Before the process stops, waits for the replica writes that are still in progress after their requests were answered.
struct DrainService: Service {
    let distributor: Distributor

    func run() async throws {
        try? await gracefulShutdown()
        await distributor.waitForBackgroundWrites()
    }
}

/// Announces the stop of the process, and lets it serve requests until load balancers have noticed.
struct StopAnnouncement: Service {
    let readiness: Readiness
    let delay: Duration

    func run() async throws {
        try? await gracefulShutdown()
        readiness.beginStop()
        try? await Task.sleep(for: delay)
    }
}

/// Serves the calls of distributors and queriers.
struct RPCService: Service {
    /// The server cannot listen, or has stopped by itself.
    struct Failure: Error, CustomStringConvertible {
        let address: String
        let cause: any Error

        var description: String { "cannot serve on \(address) (rpc.listen): \(cause)" }
    }

    let server: IngesterServer
    let address: String

    func run() async throws {
        try await withGracefulShutdownHandler {
            do {
                try await server.run()
            } catch {
                throw Failure(address: address, cause: error)
            }
        } onGracefulShutdown: {
            server.beginGracefulShutdown()
        }
    }
}
