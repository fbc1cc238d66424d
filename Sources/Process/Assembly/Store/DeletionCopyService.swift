internal import ClusterInterface
internal import Logging
internal import Querying
internal import ServiceLifecycle

/// Refreshes the copy of the deletion requests that queries use while the store is unavailable.
struct DeletionCopyService: Service {
    let copy: DeletionCopy
    let store: any DeletionStore
    let logger: Logger

    /// The oldest that the copy can be when the store becomes unavailable.
    private static let interval = Duration.seconds(10)

    func run() async throws {
        await cancelWhenGracefulShutdown {
            repeat {
                do {
                    try await copy.refresh(from: store)
                } catch {
                    logger.debug("cannot read deletion requests", metadata: ["error": "\(error)"])
                }
                // Spreads the reads of processes that started together.
                let pause = Self.interval * Double.random(in: 0.8...1)
                guard (try? await Task.sleep(for: pause)) != nil else { return }
            } while true
        }
    }
}
