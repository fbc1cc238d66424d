import ClusterInterface
import MetricsModel
import Synchronization

/// All changes that an ingester has made to its log and store, in order.
///
/// Tests simulate a crash by keeping only a prefix of the events.
final class Journal: Sendable {
    enum Event {
        case appended([UInt8], segment: UInt64)
        case removed(below: UInt64)
        case trimmed(TenantID, TenantTrim)
        case published(NewBlock)
        /// A checkpoint replaced the one before.
        case checkpointed([[UInt8]], segment: UInt64)
    }

    private let state = Mutex<[Event]>([])

    init(_ events: some Sequence<Event> = []) { state.withLock { $0 = Array(events) } }

    var events: [Event] { state.withLock { $0 } }

    var count: Int { state.withLock { $0.count } }

    func add(_ event: Event) { state.withLock { $0.append(event) } }
}

extension Sequence<Journal.Event> {
    /// The records that are in the log after these events, with their segments.
    var records: [(segment: UInt64, bytes: [UInt8])] {
        var records: [(segment: UInt64, bytes: [UInt8])] = []
        for event in self {
            switch event {
            case .appended(let bytes, let segment): records.append((segment, bytes))
            case .removed(let limit): records.removeAll { $0.segment < limit }
            case .trimmed, .published, .checkpointed: break
            }
        }
        return records
    }

    /// The records of the newest checkpoint after these events; nil if its segment was deleted.
    var checkpoint: [[UInt8]]? {
        var newest: (records: [[UInt8]], segment: UInt64)?
        for event in self {
            switch event {
            case .checkpointed(let records, let segment): newest = (records, segment)
            case .removed(let limit): if let found = newest, found.segment < limit { newest = nil }
            case .appended, .trimmed, .published: break
            }
        }
        return newest?.records
    }

    /// The blocks that are in the store after these events.
    var blocks: [NewBlock] {
        compactMap { event in
            guard case .published(let block) = event else { return nil }
            return block
        }
    }
}
