internal import ClusterInterface
internal import Glibc
internal import MetricsModel

/// Stores each ``TenantTrim`` in the name of an empty file, so that there are no contents that could be damaged.
extension LogDirectory {
    private struct TrimFile {
        let tenant: TenantID
        let trim: TenantTrim

        private static let suffix = ".trim"

        var name: String { "\(trim.samples)-\(trim.rest)-\(tenant.name)\(Self.suffix)" }

        init(_ tenant: TenantID, _ trim: TenantTrim) {
            self.tenant = tenant
            self.trim = trim
        }

        init?(name: String) {
            guard name.hasSuffix(Self.suffix) else { return nil }
            let parts = name.dropLast(Self.suffix.count).split(separator: "-", maxSplits: 2)
            guard parts.count == 3, let samples = UInt64(parts[0]), let rest = UInt64(parts[1]),
                let tenant = try? TenantID(String(parts[2]))
            else { return nil }
            self.init(tenant, TenantTrim(samples: samples, rest: rest))
        }
    }

    /// Reads the newest ``TenantTrim`` of each tenant.
    ///
    /// - Parameter next: The number of the segment that is about to be created. The segment numbers in the trims are
    ///   capped at `next`. The cap matters if the last segments were removed and their numbers are reused: without it,
    ///   an old trim would make a replay skip records in the new segments.
    func readTrims(
        before next: UInt64,
        _ calls: LogFileCalls
    ) throws(FileLogError) -> [TenantID: TenantTrim] {
        var trims: [TenantID: TenantTrim] = [:]
        // A crash may have left an older file of the same tenant, so sort the files to let the newest one win.
        for file in try trimFiles().sorted(by: { $0.trim.rest < $1.trim.rest }) {
            let trim = TenantTrim(
                samples: min(file.trim.samples, next),
                rest: min(file.trim.rest, next)
            )
            if trim != file.trim { try write(trim, of: file.tenant, calls) }
            trims[file.tenant] = trim
        }
        return trims
    }

    /// Replaces the trim of a tenant; it is on stable storage when the call returns.
    func write(_ trim: TenantTrim, of tenant: TenantID, _ calls: LogFileCalls) throws(FileLogError)
    {
        let name = path + "/" + TrimFile(tenant, trim).name
        let handle = open(name, O_WRONLY | O_CREAT | O_CLOEXEC, 0o640)
        guard handle >= 0 else { throw .system(operation: "create", path: name, code: errno) }
        close(handle)
        try sync(calls)
        try removeTrims { $0.tenant == tenant && $0.trim != trim }
        try sync(calls)
    }

    /// Deletes each ``TenantTrim`` that affects only deleted segments.
    ///
    /// - Parameter segment: The number of the newest segment that has been deleted.
    func removeTrims(through segment: UInt64) throws(FileLogError) {
        try removeTrims { $0.trim.rest <= segment + 1 }
    }

    private func removeTrims(where isMeant: (TrimFile) -> Bool) throws(FileLogError) {
        for file in try trimFiles() where isMeant(file) { try removeFile(path + "/" + file.name) }
    }

    private func trimFiles() throws(FileLogError) -> [TrimFile] {
        try entries().compactMap(TrimFile.init(name:))
    }
}
