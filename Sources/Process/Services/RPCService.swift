internal import ClusterTransport
internal import ServiceLifecycle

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
