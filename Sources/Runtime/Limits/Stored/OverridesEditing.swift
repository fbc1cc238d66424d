package import MetricsModel

/// Changes limits of tenants, and keeps their history.
package protocol OverridesEditing: Sendable {
    /// - Parameter expectedVersion: The version that the tenant's stored limits must have for the edit to be applied.
    ///   Pass 0 if the tenant must have no stored limits yet, or nil to accept any version.
    /// - Returns: The version that is now in force.
    /// - Throws: ``OverridesError``.
    func edit(
        _ edit: OverridesEdit,
        of tenant: TenantID,
        expectedVersion: Int64?,
        author: String,
        comment: String
    ) async throws -> Int64

    /// Returns the versions of a tenant's limits, newest first.
    ///
    /// - Parameter before: Only versions with a lower number than this are returned; nil returns all versions.
    func history(
        of tenant: TenantID,
        before: Int64?,
        limit: Int
    ) async throws -> [OverridesVersion]
}

/// A change of a tenant's limits.
package enum OverridesEdit: Sendable, Equatable {
    /// Sets the limits that a JSON object lists, removes those whose value is null, and leaves all other limits
    /// unchanged.
    case merge(json: String)
    /// Removes every limit that may be changed.
    case removeAll
    /// Restores an earlier version.
    case restore(version: Int64)
}

/// A tenant's limits after one change.
package struct OverridesVersion: Sendable, Equatable {
    /// The values of one limit before and after a change.
    package struct Change: Sendable, Equatable {
        package var name: String
        /// The previous value as JSON; nil if it was not set.
        package var before: String?
        package var after: String?

        package init(name: String, before: String?, after: String?) {
            self.name = name
            self.before = before
            self.after = after
        }
    }

    package var version: Int64
    /// The time of the change in milliseconds since the Unix epoch.
    package var changedAt: Int64
    /// The author of the change; empty if unknown.
    package var author: String
    package var comment: String
    /// All limits that are set in this version, as a JSON object.
    package var document: String
    package var changes: [Change]

    package init(
        version: Int64,
        changedAt: Int64,
        author: String,
        comment: String,
        document: String,
        changes: [Change]
    ) {
        self.version = version
        self.changedAt = changedAt
        self.author = author
        self.comment = comment
        self.document = document
        self.changes = changes
    }
}

/// Why a tenant's stored limits cannot be changed or read.
package enum OverridesError: Error, Equatable {
    /// The edit is wrong or not allowed.
    case refused(String)
    /// The tenant's stored limits do not have the expected version; `current` is the version in force.
    case conflict(current: Int64)
    /// The requested version is not in the tenant's history.
    case unknownVersion(Int64)
    /// The store is unavailable, or every attempt conflicted with a concurrent change.
    case unavailable(String)
}
