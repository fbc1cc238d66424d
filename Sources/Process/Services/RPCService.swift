internal import ClusterTransport
internal import ServiceLifecycle

/// Serves the calls of distributors and queriers.
struct RPCService: Service {
    /// The server cannot listen, or has stopped by itself.
    struct Failure: Error, CustomStringConvertible {
        let address: String
        let key: String
        let cause: any Error

        var description: String { "cannot serve on \(address) (\(key)): \(cause)" }
    }

    let server: RPCServer
    let address: String
    /// The configuration key that sets the address to listen on.
    let key: String

    func run() async throws {
        try await withGracefulShutdownHandler {
            do {
                try await server.run()
            } catch {
                throw Failure(address: address, key: key, cause: error)
            }
        } onGracefulShutdown: {
            server.beginGracefulShutdown()
        }
    }
}
