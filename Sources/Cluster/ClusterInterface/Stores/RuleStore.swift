public import MetricsModel

/// The storage of rule groups with their history and their evaluation state.
///
/// Each change of a group adds a row, and the newest row is in force. Every call throws ``StoreError``.
public protocol RuleStore: LeaseStore {
    /// The newest row of each group of all tenants, sorted by version; deleted groups are included.
    ///
    /// Versions ascend in the order in which changes are committed. So a caller misses no change if it asks for the
    /// rows after the last version that it has seen.
    ///
    /// - Parameters:
    ///   - version: Only rows with a greater version are returned; 0 for all rows.
    ///   - limit: Largest number of rows in the result.
    func ruleGroups(changedAfter version: Int64, limit: Int) async throws -> [RuleGroupRow]

    /// The groups of a tenant that are in force, sorted by namespace and name.
    func ruleGroups(of tenant: TenantID) async throws -> [RuleGroupRow]

    /// All rows of one group, newest first.
    func ruleGroupHistory(_ group: RuleGroupKey, limit: Int) async throws -> [RuleGroupRow]

    /// The rows of one group up to and including `version`, newest first.
    ///
    /// The list ends after `limit` rows, or with the row that brings the documents to `totalSize` bytes or more.
    func ruleGroupHistory(
        _ group: RuleGroupKey,
        through version: Int64,
        limit: Int,
        totalSize: Int
    ) async throws -> [RuleGroupRow]

    /// Creates, replaces or deletes groups of one tenant in one transaction.
    ///
    /// - Parameters:
    ///   - documents: The new YAML document of each group, which is identified by namespace and name. An empty document
    ///     deletes the group.
    ///   - maximumCount: The maximum number of groups that the tenant may have afterwards; 0 for no limit. Changes that
    ///     add no group are always possible.
    /// - Returns: The number of groups that the tenant has afterwards.
    /// - Throws: ``RuleGroupLimitReached``, in which case nothing was changed.
    @discardableResult
    func writeRuleGroups(
        _ documents: [RuleGroupKey: String],
        of tenant: TenantID,
        author: String,
        maximumCount: Int
    ) async throws -> Int

    /// Reads the saved evaluation states of rule groups.
    ///
    /// - Parameter tenant: nil for the groups of all tenants.
    func ruleStates(of tenant: TenantID?) async throws -> [RuleStateRow]

    /// Reads as many saved evaluation states as fit into `totalSize` bytes, from all tenants and starting with the
    /// smallest state.
    func ruleStates(totalSize: Int) async throws -> [RuleStateRow]

    /// Replaces the saved evaluation state of a group.
    ///
    /// - Parameter lease: The right to evaluate the group; nil if there is only one process.
    /// - Throws: ``StoreError/leaseLost(_:)`` if another process has acquired the lease since.
    func write(_ state: RuleStateRow, under lease: Lease?) async throws

    /// Removes the saved evaluation state of a group.
    ///
    /// - Parameter lease: As for ``write(_:under:)``.
    func removeRuleState(of group: RuleGroupKey, under lease: Lease?) async throws

    /// Extends the given leases of one process so that they expire `lasting` from now, and reads the ``RuleLeases`` of
    /// all processes.
    ///
    /// - Returns: The leases that any process holds, sorted by name. If one of `leases` is missing from the result,
    ///   another process has acquired that lease in the meantime.
    func renewRuleLeases(_ leases: [Lease], lasting: Duration) async throws -> [Lease]
}

/// The leases of processes that evaluate rules.
///
/// These leases cover the rule groups of all tenants. The store requires a tenant for every lease, so they are stored
/// under the anonymous tenant.
public enum RuleLeases {
    public static let tenant = TenantID.anonymous
    /// The prefix of the names of these leases; no other lease uses it.
    public static let prefix = "rules/"
}

/// Identifies a rule group.
public struct RuleGroupKey: Sendable, Hashable, Codable {
    public var tenant: TenantID
    /// The name of the group's rule file, or the group's namespace in the API.
    public var namespace: String
    public var name: String

    public init(tenant: TenantID, namespace: String, name: String) {
        self.tenant = tenant
        self.namespace = namespace
        self.name = name
    }

    /// Compares bytes: strings that only look the same are different.
    public static func == (left: RuleGroupKey, right: RuleGroupKey) -> Bool {
        left.tenant == right.tenant && left.namespace.hasSameBytes(as: right.namespace)
            && left.name.hasSameBytes(as: right.name)
    }

    public func hash(into hasher: inout Hasher) {
        hasher.combine(tenant)
        hasher.combine(ByteString(namespace))
        hasher.combine(ByteString(name))
    }
}

/// One version of a rule group.
public struct RuleGroupRow: Sendable, Equatable, Codable {
    public var key: RuleGroupKey
    /// The row's version, which is positive and greater than that of every earlier row of any tenant.
    public var version: Int64
    /// The group as YAML; empty if it was deleted.
    public var document: String
    /// The author of the change; empty if unknown.
    public var author: String
    /// The time of the change by the store's clock, in milliseconds since the Unix epoch.
    public var changedAt: Int64

    public init(
        key: RuleGroupKey,
        version: Int64,
        document: String,
        author: String,
        changedAt: Int64
    ) {
        self.key = key
        self.version = version
        self.document = document
        self.author = author
        self.changedAt = changedAt
    }
}

/// The saved evaluation state of a rule group.
public struct RuleStateRow: Sendable, Equatable, Codable {
    public var key: RuleGroupKey
    /// The time of the last evaluation, in milliseconds since the Unix epoch.
    public var evaluatedAt: Int64
    /// The state as JSON.
    public var document: String

    public init(key: RuleGroupKey, evaluatedAt: Int64, document: String) {
        self.key = key
        self.evaluatedAt = evaluatedAt
        self.document = document
    }
}

/// A tenant would have more rule groups than it may have.
public struct RuleGroupLimitReached: Error, Equatable {
    public var limit: Int
    /// The number of groups that the tenant would have after the change.
    public var count: Int

    public init(limit: Int, count: Int) {
        self.limit = limit
        self.count = count
    }
}

extension RuleStore {
    public func ruleGroupHistory(
        _ group: RuleGroupKey,
        through version: Int64,
        limit: Int,
        totalSize: Int
    ) async throws -> [RuleGroupRow] {
        var room = totalSize
        return try await ruleGroupHistory(group, limit: .max).filter { $0.version <= version }
            .prefix(limit).prefix { row in
                defer { room -= row.document.utf8.count }
                return room > 0
            }.map(\.self)
    }

    public func ruleStates(totalSize: Int) async throws -> [RuleStateRow] {
        var room = totalSize
        return try await ruleStates(of: nil).sorted {
            $0.document.utf8.count < $1.document.utf8.count
        }.prefix {
            room -= $0.document.utf8.count
            return room >= 0
        }
    }
}
