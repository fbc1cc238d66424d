internal import Assembly
internal import ClusterInterface
internal import Compaction
internal import ConfigurationText
internal import Glibc
internal import Importing
internal import Limits
internal import LocalFiles
internal import MetricsModel
internal import Services
internal import Settings
internal import StorageSchema

/// The store that an import writes to, together with the limits and settings that apply to the import.
struct ImportTarget {
    /// The store to write to; nil in a dry run if there is no store yet.
    let store: (any ImportStore)?
    let limits: LimitsTable
    fileprivate(set) var compaction: CompactionSettings
    /// Whether multi-tenancy is on, so that requests to the servers name a tenant.
    let hasTenants: Bool
    /// Asks servers to flush a tenant's samples; nil if there is no store yet.
    fileprivate var flushes: FlushRequests?
    /// The directory in which a standalone `engram` with this configuration keeps its write-ahead log.
    private let logPath: String

    fileprivate init(_ store: (any ImportStore)?, _ settings: ServiceSettings, limits: LimitsTable)
    {
        self.store = store
        self.limits = limits
        compaction = settings.roles.compactor
        hasTenants = settings.auth.mode != .none
        logPath = settings.roles.directory + "/" + BackupManifest.logFolder
    }

    /// See `ImportSettings.flushIngesters`.
    @Sendable func flush(_ tenant: TenantID) async throws -> [Fingerprint: TimeRange] {
        do {
            try await flushes?.flush(tenant)
        } catch let failure as FlushRequests.Failure
            where failure.isSingleStopped && access(logPath + "/lock", F_OK) == 0
        {
            return try LoggedSeries.times(of: tenant, inLogAt: logPath)
        }
        return [:]
    }
}

extension StoreAccess {
    /// Runs `body` with the configured store.
    ///
    /// If the store does not exist, it is created, except in a dry run.
    static func openForImport(
        _ arguments: [String],
        isDryRun: Bool,
        _ body: (ImportTarget) async throws -> Void
    ) async throws {
        func use(_ access: StoreAccess) async throws {
            if !isDryRun { try await access.prepareIfEmpty() }
            let isEmpty = try await access.database.schemaVersion() == 0
            if !isEmpty { try await access.loadLimits() }
            let store: (any ImportStore)? = isEmpty ? nil : access.database
            var target = ImportTarget(store, access.settings, limits: access.limits)
            target.compaction = access.compaction
            if !isEmpty { target.flushes = FlushRequests(access.database) }
            try await body(target)
        }
        do {
            // For an SQLite file, `compacts` makes this process the main writer, which only one process can be at a
            // time. Only the main writer checkpoints SQLite's WAL, which would otherwise keep growing during the
            // import. If another process is already the main writer, `open` throws `Compacted`.
            try await open(arguments, isNew: !isDryRun, compacts: !isDryRun, use)
        } catch is Compacted {
            try await open(arguments, use)
        } catch is Missing {
            let configuration = ServiceMain.load(.engram, arguments)
            let limits = LimitsInForce(configuration.overrides).table
            try await body(ImportTarget(nil, configuration.settings, limits: limits))
        }
    }
}
