internal import Ingestion
internal import Logging
internal import MetricsModel
internal import Synchronization

/// Keeps the marks of the ``Ingester/unrestoredTenants`` on the disk, so that they outlast a restart.
final class UnrestoredTenantsFile: Sendable {
    struct Damaged: Error, CustomStringConvertible {
        var description: String {
            "the file \(UnrestoredTenantsFile.name) in the data directory is damaged or unreadable, so the log may hold "
                + "samples that were deleted; make the file readable, or replace the disk with an empty one; replacing it loses the samples that no other replica has"
        }
    }

    private static let name = "unrestored-tenants"

    private let disk: any ProcessDisk
    private let ingester: Ingester
    private let logger: Logger
    /// Keeps two concurrent saves from writing the older text last.
    private let saving = Mutex(())

    init(on disk: any ProcessDisk, ingester: Ingester, logger: Logger) {
        self.disk = disk
        self.ingester = ingester
        self.logger = logger
    }

    var exists: Bool { disk.text(of: Self.name) != nil }

    /// Passes the file to the ingester, if there is one; call it before the replay.
    ///
    /// - Throws: If the file is damaged, because a flush could then bring deleted samples back.
    func load() throws(Damaged) {
        guard let text = disk.text(of: Self.name), !ingester.resumeRestoring(from: text) else {
            return
        }
        ingester.abandonReplay(Damaged().description)
        throw Damaged()
    }

    /// Completes ``load()`` after the replay.
    func noteReplayed(isLogDamaged: Bool) {
        if isLogDamaged { ingester.forgetMarkedCuts() }
        // Save now, because a later replay may no longer see the damage. Each retry of these tenants saves again.
        try? save()
        for tenant in ingester.unrestoredTenants { logger.noteUnrestored(tenant) }
    }

    /// Writes the file, or removes it if all tenants are restored.
    func save() throws {
        try saving.withLock { _ in
            let (text, saved) = (ingester.unrestoredText, disk.text(of: Self.name))
            if text != saved { try disk.setText(text, of: Self.name) }
            if text != nil || saved != nil { try disk.syncTexts() }
        }
    }
}

extension Logger {
    func noteUnrestored(_ tenant: TenantID) {
        warning(
            "reads of a tenant are refused until its flush succeeds, because this ingester may still hold samples that were deleted",
            metadata: ["tenant": "\(tenant)"]
        )
    }
}
