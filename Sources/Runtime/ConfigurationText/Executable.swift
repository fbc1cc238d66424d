/// The executables that read this configuration.
package enum Executable: String, Sendable, CaseIterable, Comparable {
    /// The executable that runs every role in one process, with an embedded store.
    case engram
    /// The distributor of a cluster, which receives writes.
    case distributor = "engram-distributor"
    /// The ingester of a cluster, which holds recent samples.
    case ingester = "engram-ingester"
    /// The querier of a cluster, which answers queries.
    case querier = "engram-querier"

    /// The executables of a cluster, which share one store and one ring.
    package static let cluster: [Self] = [.distributor, .ingester, .querier]

    /// The name of the program.
    package var name: String { rawValue }

    /// One phrase for the first line of `--help`.
    package var purpose: String {
        switch self {
        case .engram: "a multi-tenant metrics store, every role in one process"
        case .distributor: "the write path of an Engram cluster"
        case .ingester: "recent data of an Engram cluster"
        case .querier: "queries over an Engram cluster"
        }
    }

    package static func < (left: Self, right: Self) -> Bool { left.order < right.order }

    private var order: Int {
        switch self {
        case .engram: 0
        case .distributor: 1
        case .ingester: 2
        case .querier: 3
        }
    }
}
