package import ClusterInterface
package import MetricsModel

/// Changes a tenant's limits in the store.
///
/// It reads the stored limits, applies the edit, and writes the result only if nobody else has changed the limits
/// meanwhile.
package struct OverridesEditor: OverridesEditing {
    let store: any OverridesStore
    /// The overrides in force, which decide what may be changed.
    let overrides: @Sendable () -> TenantOverrides
    /// Whether every limit may be changed, not only the ones that the overrides file allows.
    var isOperator: Bool
    /// Called with each written row.
    let onWrite: @Sendable (TenantOverridesRow) -> Void

    /// The maximum number of attempts at a change that conflicts with concurrent changes.
    private static let maximumAttempts = 20

    package init(
        store: any OverridesStore,
        overrides: @escaping @Sendable () -> TenantOverrides,
        isOperator: Bool = false,
        onWrite: @escaping @Sendable (TenantOverridesRow) -> Void
    ) {
        self.store = store
        self.overrides = overrides
        self.isOperator = isOperator
        self.onWrite = onWrite
    }

    package func edit(
        _ edit: OverridesEdit,
        of tenant: TenantID,
        expectedVersion: Int64?,
        author: String,
        comment: String
    ) async throws -> Int64 {
        do {
            for _ in 0..<Self.maximumAttempts {
                let newest = try await row(of: tenant, through: nil)
                let version = newest?.version ?? 0
                guard expectedVersion == nil || expectedVersion == version else {
                    throw OverridesError.conflict(current: version)
                }
                let old = try newest.map { try readable($0) } ?? OverridesDocument()
                let new = try await document(edit, of: tenant, from: old)
                guard new != old else { return version }
                let change = TenantOverridesChange(
                    tenant: tenant,
                    document: new.json,
                    author: author,
                    comment: comment,
                    expectedVersion: version
                )
                if let row = try await store.write(change) {
                    onWrite(row)
                    return row.version
                }
            }
            throw OverridesError.unavailable(
                "other changes of the tenant's limits came first \(Self.maximumAttempts) times"
            )
        } catch let error as StoreError {
            throw OverridesError.unavailable("\(error)")
        } catch let error as OverridesRefusal {
            throw OverridesError.refused(error.description)
        }
    }

    package func history(
        of tenant: TenantID,
        before: Int64?,
        limit: Int
    ) async throws -> [OverridesVersion] {
        do {
            // Fetch one extra row, so that the oldest returned version can be compared with its predecessor.
            let rows = try await store.tenantOverrides(
                of: tenant,
                through: before.map { $0 - 1 },
                limit: limit + 1
            )
            return zip(rows.indices, rows).prefix(limit).map { index, row in
                let earlier = index + 1 < rows.count ? rows[index + 1] : nil
                return Self.version(row, after: earlier)
            }
        } catch let error as StoreError {
            throw OverridesError.unavailable("\(error)")
        }
    }

    private func document(
        _ edit: OverridesEdit,
        of tenant: TenantID,
        from old: OverridesDocument
    ) async throws -> OverridesDocument {
        let edit: TenantOverrides.Edit =
            switch edit {
            case .merge(let json): .merge(json: json)
            case .removeAll: .removeAll
            case .restore(let version):
                .restore(try await earlierDocument(of: tenant, version: version))
            }
        return try overrides().document(
            of: tenant.name,
            after: edit,
            of: old,
            isOperator: isOperator
        )
    }

    private func earlierDocument(
        of tenant: TenantID,
        version: Int64
    ) async throws -> OverridesDocument {
        guard let row = try await row(of: tenant, through: version), row.version == version else {
            throw OverridesError.unknownVersion(version)
        }
        return try Self.document(row)
    }

    private func row(
        of tenant: TenantID,
        through version: Int64?
    ) async throws
        -> TenantOverridesRow?
    {
        try await store.tenantOverrides(of: tenant, through: version, limit: 1).first
    }

    /// Parses the stored document to which an edit is applied.
    ///
    /// A malformed document is an error, unless `isOperator` is set. In that case the edit is applied to an empty
    /// document.
    private func readable(_ row: TenantOverridesRow) throws -> OverridesDocument {
        do {
            return try Self.document(row)
        } catch {
            guard isOperator else { throw error }
            return OverridesDocument()
        }
    }

    private static func document(_ row: TenantOverridesRow) throws -> OverridesDocument {
        do throws(OverridesRefusal) {
            return try OverridesDocument(json: row.document)
        } catch {
            throw OverridesError.refused(
                "version \(row.version) in the store is malformed; restore an earlier one with "
                    + "engram tenants overrides rollback"
            )
        }
    }

    /// Converts a row to a history entry; a malformed row is treated as having no limits.
    private static func version(
        _ row: TenantOverridesRow,
        after earlier: TenantOverridesRow?
    ) -> OverridesVersion {
        let document = (try? OverridesDocument(json: row.document)) ?? OverridesDocument()
        let before =
            earlier.flatMap { try? OverridesDocument(json: $0.document) } ?? OverridesDocument()
        return OverridesVersion(
            version: row.version,
            changedAt: row.changedAt,
            author: row.author,
            comment: row.comment,
            document: document.json,
            changes: document.changes(from: before).map {
                OverridesVersion.Change(name: $0.name, before: $0.before, after: $0.after)
            }
        )
    }
}
