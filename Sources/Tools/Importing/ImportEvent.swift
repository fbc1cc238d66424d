package import MetricsModel

/// An event during an import.
package enum ImportEvent: Sendable, Equatable {
    /// The progress of the initial scan that lists the source's days, from 0 to 1.
    case surveyed(Double)
    /// The overall progress across all days to import, from 0 to 1.
    case progressed(Double, TenantID, day: Int64)
    /// Another process holds the lease of the day.
    case waiting(TenantID, day: Int64)
    case finished(TenantID, day: Int64, ImportCounts)
    /// The day has failed; blocks that were already stored for it remain.
    case failed(TenantID, day: Int64, cause: String)
    /// Whole days are skipped, because they are older than the tenant's retention, which begins at `before`.
    case expired(TenantID, days: Int, before: Int64)
    /// Whole days are skipped, because the tenant may not write samples later than `after`.
    case future(TenantID, days: Int, after: Int64)
    case note(String)
    /// A part of the source is skipped because of an error; the rest is still imported.
    case failure(String)
}

/// The result of an import, whether it completed or ended early.
package struct ImportReport: Sendable, Equatable {
    package var counts = ImportCounts()
    /// The number of days that were read, summed over all tenants.
    package var days = 0
    /// Days that were not read, because they were imported before.
    package var passedDays = 0
    /// Days that could not be read or stored.
    package var failedDays = 0
    /// The number of failures, including those whose messages were suppressed.
    package var failures = 0

    package init() {}

    /// Whether the source had no usable samples, either new or already stored.
    package var isEmpty: Bool { passedDays + counts.samples + counts.known + counts.redundant == 0 }
}

/// Why an import or one of its days cannot continue.
package enum ImportError: Error, Equatable, CustomStringConvertible {
    case noTenant
    case writesBlocked(TenantID)
    case pendingDeletion(Int64)
    case tooManyReplicas(Labels, limit: Int)
    case tooManyLabelNames(limit: Int)
    case damagedBlock(String, cause: String)
    case tooManyFailedDays(Int)
    case notFlushed(cause: String)

    package var description: String {
        switch self {
        case .noTenant: "the source names no tenant; choose one with --tenant"
        case .writesBlocked(let tenant):
            "tenant \(tenant) is left out, because its writes are blocked (limits.blockWrites)"
        case .pendingDeletion(let number):
            "deletion request \(number) is pending and would delete the samples; repeat the import after it"
        case .tooManyReplicas(let labels, let limit):
            "more than \(limit) series become \(labels); drop only labels that tell replicas apart"
        case .tooManyLabelNames(let limit): "the series have more than \(limit) label names"
        case .damagedBlock(let id, let cause): "block \(id) in the store is damaged: \(cause)"
        case .notFlushed(let cause):
            "ingesters may have other samples of these series (\(cause)); repeat the import when all servers work, or give --interleave to store it unchecked"
        case .tooManyFailedDays(let count):
            "\(count) days in a row have failed; --start passes over them"
        }
    }
}
