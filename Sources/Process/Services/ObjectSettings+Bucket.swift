package import ClusterInterface
package import Compaction
internal import Foundation
package import Logging
internal import ObjectStorage
package import Settings

extension ObjectSettings {
    package var moving: MovingSettings {
        var settings = MovingSettings()
        settings.age = moveAfter
        settings.keepingTime = removeAfter
        settings.checkingTime = checkEvery
        settings.movesBlocks = movesBlocks
        settings.removesObjects = removesObjects
        return settings
    }

    /// The value of `store.objects`; empty if no bucket is configured.
    package var location: String { bucket.url?.description ?? "" }

    /// Creates the client of the bucket without sending any request; returns nil if no bucket is configured.
    ///
    /// - Throws: `S3SetupError`.
    package func client(logger: Logger) throws -> (any ObjectStore)? {
        try S3Client(bucket, environment: ProcessInfo.processInfo.environment, logger: logger)
    }
}
