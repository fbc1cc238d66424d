package import ClusterInterface
internal import CoreMetrics
package import MetricsModel
internal import Synchronization
internal import Telemetry

/// The limits that are in force: the table that the roles read, and the overrides from which that table is built.
///
/// Overrides come from the file and from the store. A change in one source preserves the overrides from the other.
package final class LimitsInForce: Sendable {
    /// A tenant's stored limits that this version of Engram does not fully understand.
    struct Refused {
        var tenant: TenantID
        var version: Int64
        var reasons: [String]
    }

    /// The mutable state, which an update locks so that updates run one at a time.
    ///
    /// Readers use a copy of the state and do not wait for this lock.
    private struct Work {
        var overrides: TenantOverrides
        var limits: [TenantID: TenantLimits]
        var refused: Set<TenantID> = []
    }

    package let table: LimitsTable
    private let work: Mutex<Work>
    private let current: Mutex<TenantOverrides>
    private let certainty = Mutex(Certainty())
    private let hash = Gauge(
        label: "engram_overrides_hash",
        help:
            "A number for the limits of single tenants; equal in all processes that have the same."
    )

    /// The facts that decide whether a tenant's retention is known for certain.
    ///
    /// Nothing may be deleted while the retention is uncertain.
    private struct Certainty {
        /// Whether the stored limits have been read, from the store itself or from a local copy.
        var isStoreRead = false
        var refused: Set<TenantID> = []
        var isFileValid = true
    }

    package init(_ overrides: TenantOverrides) {
        let limits = Self.limits(of: overrides)
        table = LimitsTable(defaults: overrides.defaults, overrides: limits)
        work = Mutex(Work(overrides: overrides, limits: limits))
        current = Mutex(overrides)
        hash.record(Self.hash(of: overrides))
    }

    /// Whether the stored limits have ever been read, from the store itself or from the local copy of an earlier run.
    package var isStoreRead: Bool { certainty.withLock { $0.isStoreRead } }

    package var overrides: TenantOverrides { current.withLock { $0 } }

    /// The number of tenants with stored limits that this version of Engram does not fully understand.
    var refusedTenants: Int { work.withLock { $0.refused.count } }

    /// How long a tenant's samples are kept; nil while that is not certain.
    ///
    /// The retention is uncertain until the limits in the store have been read. It is also uncertain while this version
    /// of Engram does not fully understand the tenant's stored limits. In both cases the stored limits may ask for a
    /// longer retention, so nothing may be deleted yet.
    package func retention(of tenant: TenantID) -> RetentionPolicy? {
        let isCertain = certainty.withLock { $0.isStoreRead && !$0.refused.contains(tenant) }
        return isCertain ? table.limits(for: tenant).retentionPolicy : nil
    }

    /// Whether the overrides file is valid.
    ///
    /// While the file is invalid, compaction does not apply retention, because the faulty edit may have been meant to
    /// extend a retention period.
    package var isFileValid: Bool {
        get { certainty.withLock { $0.isFileValid } }
        set { certainty.withLock { $0.isFileValid = newValue } }
    }

    /// Puts the overrides from a changed file in force, and keeps the overrides from the store.
    @Sendable package func apply(_ file: TenantOverrides) {
        work.withLock { work in
            var overrides = file
            overrides.takeStored(of: work.overrides)
            work.overrides = overrides
            work.limits = Self.limits(of: overrides)
            publish(work)
        }
    }

    /// Applies override rows from the store.
    ///
    /// Normally, a row replaces a tenant's stored limits in memory only if the row is newer. If `version` is given, the
    /// store also wins for every tenant whose version in memory is at most `version`. For these tenants, an older row
    /// replaces the stored limits too, and a missing row removes them.
    ///
    /// - Parameter version: The highest version in memory that may be rolled back or removed. It must be nil unless
    ///   `rows` contains all rows of the store.
    /// - Returns: The rows that this version of Engram does not fully understand.
    func apply(
        stored rows: [TenantOverridesRow],
        replacingThrough version: Int64?
    ) -> [Refused] {
        work.withLock { work in
            var refused: [Refused] = []
            var isChanged = false
            for row in rows {
                let known = work.overrides.storedVersion(of: row.tenant.name)
                guard row.version > known || known <= version ?? 0 && row.version != known else {
                    continue
                }
                let reasons = work.overrides.setStored(
                    row.document,
                    version: row.version,
                    of: row.tenant.name
                )
                work.refused.remove(row.tenant)
                if !reasons.isEmpty {
                    work.refused.insert(row.tenant)
                    refused.append(
                        Refused(tenant: row.tenant, version: row.version, reasons: reasons)
                    )
                }
                Self.update(&work, row.tenant)
                isChanged = true
            }
            if let version {
                let present = Set(rows.map(\.tenant.name))
                for name in work.overrides.storedTenants where !present.contains(name) {
                    guard work.overrides.storedVersion(of: name) <= version,
                        let tenant = try? TenantID(name)
                    else { continue }
                    work.overrides.removeStored(of: name)
                    work.refused.remove(tenant)
                    Self.update(&work, tenant)
                    isChanged = true
                }
            }
            if isChanged { publish(work) }
            certainty.withLock { certainty in
                certainty.isStoreRead = certainty.isStoreRead || version != nil
                certainty.refused = work.refused
            }
            return refused
        }
    }

    private static func update(_ work: inout Work, _ tenant: TenantID) {
        work.limits[tenant] = work.overrides.limits(of: tenant.name)
    }

    private func publish(_ work: Work) {
        table.replace(overrides: work.limits)
        current.withLock { $0 = work.overrides }
        hash.record(Self.hash(of: work.overrides))
    }

    /// A hash of the overrides, shortened to 52 bits so that a metric's floating-point value can represent it exactly.
    private static func hash(of overrides: TenantOverrides) -> Int64 {
        var text = overrides.yaml()
        let fingerprint = text.withUTF8 {
            Fingerprint(seed: TenantSeed(.anonymous), key: UnsafeRawBufferPointer($0))
        }
        return Int64(fingerprint.high >> 12)
    }

    private static func limits(of overrides: TenantOverrides) -> [TenantID: TenantLimits] {
        var limits: [TenantID: TenantLimits] = [:]
        for (name, own) in overrides.limits {
            // This is not expected to fail, because tenant names in the file were validated by the same rules.
            guard let tenant = try? TenantID(name) else { continue }
            limits[tenant] = own
        }
        return limits
    }
}
