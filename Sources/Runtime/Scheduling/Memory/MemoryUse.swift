/// A purpose for which a process holds memory for a tenant; each use can have its own limit in the ``MemoryLedger``.
package enum MemoryUse: Int, CaseIterable, Sendable {
    /// The heads of an ingester, with exemplars and metadata.
    case samples
    /// The bodies of writes while they are received.
    case incomingWrites
    /// Decoded writes, until their last replica has answered.
    case writes
    /// Blocks that a flush or merge is writing, and checkpoints that are being written.
    ///
    /// This use has no limit of its own in the ledger. Instead, the configuration limits the size of the blocks.
    case blocks
    /// The bodies of all other requests.
    case requests
    /// Parsed queries, regular expressions, fetched series, steps and results.
    case queries
    /// Responses that clients have not read yet.
    case responses
    /// Alerts, and the series that each recording rule wrote in its latest evaluation.
    case rules
    /// The definitions of rule groups, which every process that evaluates rules holds.
    case definitions
    /// Alerts that have not been delivered to a receiver yet.
    case notifications
    /// Connection buffers, which are charged to the anonymous tenant because a connection's tenant is not known.
    case connections
    /// Caches, which evict entries at their own limits.
    case caches
    /// The query history and metric usage records, which drop their oldest entries at their own limits.
    case history
    /// Files that buffer long responses; they use disk space instead of memory.
    case spool

    /// The name in metrics and in the API.
    package var name: String {
        switch self {
        case .incomingWrites: "incoming_writes"
        default: "\(self)"
        }
    }

    /// The name in error messages.
    var text: String {
        switch self {
        case .samples: "recent samples"
        case .incomingWrites: "writes being received"
        case .writes: "writes in flight"
        case .blocks: "blocks being written"
        case .requests: "request bodies"
        case .queries: "queries"
        case .responses: "unread responses"
        case .rules: "alerts and rules"
        case .definitions: "definitions of rules"
        case .notifications: "alerts waiting to be sent"
        case .connections: "buffers of connections"
        case .caches: "caches"
        case .history: "remembered queries"
        case .spool: "responses on disk"
        }
    }

    /// Whether the use belongs to the write path.
    ///
    /// When memory is short, the process cancels queries instead of refusing memory to the write path.
    var isWriting: Bool { self == .samples || self == .incomingWrites || self == .writes }

    /// Whether a claim may exceed the limit of this use if it is the only claim.
    ///
    /// Such a claim is still bounded, because the size of a request has a separate limit.
    var allowsOneLargeClaim: Bool {
        switch self {
        case .samples, .queries, .rules, .definitions, .notifications, .spool: false
        default: true
        }
    }
}
