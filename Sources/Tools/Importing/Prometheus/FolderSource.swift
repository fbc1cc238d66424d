internal import MetricsModel

/// An import source that reads history from a folder.
///
/// The folder may be a single block, a Prometheus data directory or snapshot, or a bucket of Thanos, Cortex or Mimir.
package final class FolderSource: ImportSource {
    package let description: String
    private let kind: FolderKind
    /// The data folder of each tenant of a bucket; any other source has a single folder with the key nil.
    private var folders: [TenantID?: DataFolder] = [:]

    /// Opens the folder at a path; nil if the path is not a folder of a known ``FolderKind``.
    ///
    /// - Throws: An error if the folder cannot be read, or if it holds the data of several servers.
    package init?(path: String) throws {
        guard let kind = try FolderKind(path: path) else { return nil }
        self.kind = kind
        description = kind.description
    }

    package func days(for context: ImportContext) throws -> [SourceDay] {
        switch kind {
        case .block(let folder), .blocks(let folder):
            folders[nil] = try DataFolder(
                path: folder.path,
                tenant: nil,
                context: context,
                progress: context.progress
            )
        case .bucket(let bucket, let tenants): try add(tenants, of: bucket, context: context)
        }
        return folders.values.flatMap(\.days)
    }

    package func read(
        _ day: SourceDay,
        for context: ImportContext,
        into receive: (SourceSeries) throws -> Void
    ) throws {
        try (folders[day.tenant] ?? folders[nil])?.read(day, for: context, into: receive)
    }

    private func add(_ tenants: [String], of bucket: Folder, context: ImportContext) throws {
        let wanted = tenants.filter { context.tenant == nil || $0 == context.tenant?.name }
        if wanted.isEmpty, let tenant = context.tenant, let other = tenants.first {
            throw Folder.Failure(
                description: "\(bucket.path) has no tenant \(tenant); to import another tenant's "
                    + "samples into it, give that tenant's folder, such as \(bucket[other])"
            )
        }
        for (number, name) in wanted.enumerated() {
            guard !Self.isMarkedForDeletion(name, in: bucket) else {
                context.note("tenant \(name) is left out: it has a deletion mark")
                continue
            }
            do {
                let tenant = try TenantID(name)
                folders[tenant] = try DataFolder(
                    path: bucket[name],
                    tenant: tenant,
                    context: context
                ) {
                    context.progress((Double(number) + $0) / Double(wanted.count))
                }
            } catch  where error is TenantError || error is Folder.Failure {
                context.fail("\(bucket[name]) is left out: \(error)")
            }
        }
    }

    private static func isMarkedForDeletion(_ tenant: String, in bucket: Folder) -> Bool {
        ["\(tenant)/markers", "__markers__/\(tenant)"].contains {
            Folder.exists(bucket[$0 + "/tenant-deletion-mark.json"])
        }
    }
}
