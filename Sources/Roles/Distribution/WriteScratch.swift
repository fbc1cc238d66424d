internal import RemoteWrite
internal import Scheduling
internal import Synchronization

/// Memory for one decoded request, from a pool.
///
/// `@unchecked Sendable` is safe, because only the task that prepares the request changes it. Afterwards it is only
/// read, until the last reference to the request returns it to the pool.
final class WriteScratch: @unchecked Sendable {
    var series: DecodedSeries

    init(_ series: consuming DecodedSeries = DecodedSeries()) { self.series = series }
}

/// A decoded request; releasing the last reference returns its memory to the pool.
final class DecodedRequest: Sendable {
    let scratch: WriteScratch
    private let pool: WriteScratchPool

    init(_ scratch: WriteScratch, from pool: WriteScratchPool) {
        self.scratch = scratch
        self.pool = pool
    }

    deinit { pool.give(back: scratch) }

    var compacted: CompactSeries { CompactSeries(scratch.series) }
}

/// A decoded request in flight, with its share of the in-flight limit.
struct ReceivedRequest: Sendable {
    let decoded: DecodedRequest
    let reservation: MemoryClaim

    init(_ decoded: DecodedRequest, _ reservation: MemoryClaim) {
        self.decoded = decoded
        self.reservation = reservation
    }

    var scratch: WriteScratch { decoded.scratch }
}

/// A pool of decoding buffers that later requests reuse.
final class WriteScratchPool: Sendable {
    /// The maximum number of idle buffers, enough for the requests of a few dozen connections.
    private static let maximumCount = 64
    /// The maximum size in bytes of a pooled buffer; larger buffers are freed.
    private static let maximumCapacity = 8 << 20

    private let maximumSize: Int
    private let free = Mutex<[WriteScratch]>([])

    /// - Parameter maximumSize: The size limit of all idle buffers, in bytes.
    init(maximumSize: Int) { self.maximumSize = maximumSize }

    func take() -> WriteScratch {
        free.withLock { $0.popLast() } ?? WriteScratch()
    }

    func give(back scratch: WriteScratch) {
        guard scratch.series.capacity <= Self.maximumCapacity else { return }
        free.withLock { free in
            let size = free.reduce(scratch.series.capacity) { $0 + $1.series.capacity }
            if free.count < Self.maximumCount, size <= maximumSize { free.append(scratch) }
        }
    }
}
