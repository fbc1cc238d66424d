import ClusterInterface
import Foundation
import Logging
import Machine
import MetricsModel
import Synchronization
import Telemetry
import TestSupport
import Testing

@testable import ObjectStorage

/// A client whose waits take no time, with its clock, metrics and log.
struct TestClient {
    var store: S3Client
    /// The clock starts at the real time, because real servers check the time of a signature.
    let clock = ManualClock(sleep: .skips, wallClock: SystemClock.now())
    let registry = PrometheusMetricsRegistry()
    let log = CapturedLog()

    /// The endpoint is always given, so that no test reaches for a default host.
    init(
        endpoint: String,
        url: String = "s3://blocks/engram",
        hasKeys: Bool = true,
        environment: [String: String] = [:],
        limits: TimeLimits = .patient,
        change: (inout S3Settings) -> Void = { _ in }
    ) throws {
        var settings = S3Settings()
        let service: ServiceURL = try #require(ServiceURL(endpoint))
        settings.endpoint = service
        if hasKeys {
            settings.accessKeyID = ThrowawayS3.accessKeyID
            settings.secretAccessKey = Secret(ThrowawayS3.secretAccessKey)
        }
        change(&settings)
        let url = try #require(BucketURL(url))
        let session = try S3Session(
            url,
            settings,
            environment: environment,
            limits: limits,
            clock: clock,
            metrics: registry,
            logger: Logger(label: "test") { [log] _ in CapturedLog.Handler(log: log) }
        )
        store = S3Client(url, settings, session: session)
    }

    /// Reads a byte range of an object on behalf of a tenant, as a query does.
    @discardableResult
    func read(_ key: String = "key", _ range: Range<Int> = 0..<4) async throws -> [UInt8] {
        try await store.read(key, range: range, for: tenant("a"))
    }

    func listAll() async throws -> [ObjectPage.Object] {
        var page = try await store.list(prefix: "", from: nil)
        var objects = page.objects
        while let next = page.next {
            page = try await store.list(prefix: "", from: next)
            objects += page.objects
        }
        return objects
    }
}

func tenant(_ name: String) throws -> TenantID { try TenantID(name) }

/// Expects an object store error of the given kind whose description contains `words`.
@discardableResult
func expectError(
    _ kind: ObjectStoreError.Kind,
    saying words: String = "",
    sourceLocation: SourceLocation = #_sourceLocation,
    _ body: () async throws -> Void
) async -> String {
    let error = await #expect(throws: ObjectStoreError.self, sourceLocation: sourceLocation) {
        try await body()
    }
    let text = error?.description ?? ""
    #expect(error?.kind == kind, "\(text)", sourceLocation: sourceLocation)
    #expect(words.isEmpty || text.contains(words), "\(text)", sourceLocation: sourceLocation)
    return text
}

final class CapturedLog: Sendable {
    struct Handler: LogHandler {
        let log: CapturedLog
        var metadata: Logger.Metadata = [:]
        var logLevel = Logger.Level.trace

        subscript(metadataKey key: String) -> Logger.Metadata.Value? {
            get { metadata[key] }
            set { metadata[key] = newValue }
        }

        func log(event: LogEvent) {
            log.lines.withLock { $0 += "\(event.message) \(event.metadata ?? [:])\n" }
        }
    }

    private let lines = Mutex("")

    var text: String { lines.withLock { $0 } }
}

extension TimeLimits {
    /// Limits that a busy machine does not reach.
    static let patient = TimeLimits(
        connect: .seconds(600),
        firstByte: .seconds(600),
        firstByteInSilence: .seconds(600),
        progress: .seconds(600),
        whole: .seconds(600)
    )
}
