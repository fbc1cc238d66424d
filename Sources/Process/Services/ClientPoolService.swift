internal import ClusterTransport
internal import ServiceLifecycle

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
