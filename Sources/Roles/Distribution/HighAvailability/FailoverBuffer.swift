internal import MetricsModel
internal import RemoteWrite

/// Buffers the requests of HA replicas that are not elected, so that a failover leaves no gap in the samples.
///
/// Its size is limited. If there is no room for a new request, the oldest request of the HA cluster with the most bytes
/// is dropped.
struct FailoverBuffer: Sendable {
    /// One request in the buffer.
    struct Request: Sendable {
        /// A sequence number that increases in order of arrival.
        var number = 0
        var replica: String
        var series: BufferedSeries
        /// Time of the newest sample of any series, in milliseconds.
        var newestSample: Int64
        var receivedAt: Int64
        /// The limits in force when the request was received; they apply when it is stored.
        var limits: WriteLimits

        /// The approximate size in memory, in bytes.
        var size: Int { series.size + FailoverBuffer.overhead }
    }

    private struct Queue {
        var requests: [Request] = []
        var size = 0
    }

    /// Bytes that a request takes in addition to its series.
    private static let overhead = 256

    private let limit: Int
    private var queues: [HAClusterID: Queue] = [:]
    private var lastNumber = 0
    private(set) var size = 0
    /// The total size in bytes of the buffered requests that have stayed in decoded form instead of being compressed.
    private var decodedSize = 0

    /// - Parameter limit: The maximum size in bytes of the buffer, for all HA clusters together.
    init(limit: Int) { self.limit = limit }

    /// The number of bytes left for requests that stay decoded.
    ///
    /// Decoded requests may fill only a quarter of the buffer, because they are ten times larger than compressed ones.
    var roomForDecoded: Int { max(0, limit / 4 - decodedSize) }

    /// - Returns: How many requests were dropped to make room; the new one may be among them.
    mutating func keep(_ request: Request, of cluster: HAClusterID) -> Int {
        guard request.size <= limit else { return 1 }
        var dropped = 0
        while size + request.size > limit,
            let largest = queues.max(by: { $0.value.size < $1.value.size }),
            let oldest = largest.value.requests.first
        {
            remove(oldest.number, of: largest.key)
            dropped += 1
        }
        lastNumber += 1
        var request = request
        request.number = lastNumber
        queues[cluster, default: Queue()].requests.append(request)
        queues[cluster]?.size += request.size
        size += request.size
        decodedSize += request.series.decodedSize
        return dropped
    }

    /// The oldest request of a replica.
    func first(of cluster: HAClusterID, from replica: String) -> Request? {
        queues[cluster]?.requests.first { ByteString($0.replica) == ByteString(replica) }
    }

    /// Removes the request with this sequence number, if it is still buffered.
    mutating func remove(_ number: Int, of cluster: HAClusterID) {
        filter(cluster) { $0.number != number }
    }

    /// Removes the requests that a failover would not need: those received before `time`, and those without a sample
    /// newer than `newestSample`.
    mutating func prune(
        _ cluster: HAClusterID,
        receivedBefore time: Int64,
        upTo newestSample: Int64
    ) {
        // Check first whether any request has to be removed, which is cheaper than filtering. Usually there is nothing
        // to remove. Otherwise the oldest requests tend to match, so the search ends early.
        guard let queue = queues[cluster],
            queue.requests.contains(where: {
                $0.receivedAt < time || $0.newestSample <= newestSample
            })
        else { return }
        filter(cluster) { $0.receivedAt >= time && $0.newestSample > newestSample }
    }

    mutating func removeAll(of cluster: HAClusterID) { filter(cluster) { _ in false } }

    /// HA clusters with requests in the buffer.
    var clusters: [HAClusterID] { Array(queues.keys) }

    func size(of cluster: HAClusterID) -> Int { queues[cluster]?.size ?? 0 }

    private mutating func filter(_ cluster: HAClusterID, _ isKept: (Request) -> Bool) {
        guard var queue = queues.removeValue(forKey: cluster) else { return }
        queue.requests.removeAll { request in
            guard !isKept(request) else { return false }
            queue.size -= request.size
            size -= request.size
            decodedSize -= request.series.decodedSize
            return true
        }
        if !queue.requests.isEmpty { queues[cluster] = queue }
    }
}

/// The series of a request in the failover buffer.
///
/// A request is either kept in decoded form or compressed into a ``CompactSeries``. Large requests stay decoded while
/// there is room. Compressing a request takes as long as decoding it, and is usually wasted because the elected replica
/// delivers the same samples a moment later.
enum BufferedSeries: Sendable {
    case decoded(DecodedRequest, size: Int)
    case compact(CompactSeries)

    /// A request with fewer series is always compressed, because that is quick and may save a lot of memory.
    private static let fewSeries = 256

    /// - Parameter room: The maximum size in bytes at which the request may stay decoded; a larger one is compressed.
    init(_ request: DecodedRequest, room: Int) {
        let size = request.scratch.series.capacity
        let staysDecoded = request.scratch.series.rows.count >= Self.fewSeries && size <= room
        self = staysDecoded ? .decoded(request, size: size) : .compact(request.compacted)
    }

    /// The approximate size in memory, in bytes.
    var size: Int {
        switch self {
        case .decoded(_, let size): size
        case .compact(let series): series.size
        }
    }

    var decodedSize: Int {
        if case .decoded(_, let size) = self { size } else { 0 }
    }

    var compacted: CompactSeries {
        switch self {
        case .decoded(let request, _): request.compacted
        case .compact(let series): series
        }
    }
}
