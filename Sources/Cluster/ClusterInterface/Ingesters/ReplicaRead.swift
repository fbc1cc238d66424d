public import MetricsModel

/// A querier's read request to one of several replicas; see `docs/design/merging.md`.
public struct ReplicaRead: Sendable, Equatable {
    public enum Content: Sendable, Equatable {
        /// Series with their chunks, as ``ReplicaPiece/series(_:_:)``.
        case samples(Detail)
        /// The series without their chunks.
        case labelSets(Detail)
        /// The newest sample of each series, as ``ReplicaPiece/newest(_:)``; `by` names the labels to group the series
        /// by.
        case newestSamples(by: [String])
        /// The sorted label names, as ``ReplicaPiece/texts(_:)``.
        case labelNames
        case labelValues(String)
    }

    /// Selects which series are sent in full, in addition to their digests (see ``SeriesDigests``).
    public enum Detail: Sendable, Equatable {
        case all
        case digestsOnly
        /// Only these series, regardless of the matchers; no digests of other series are sent.
        case only([Fingerprint])
    }

    /// How long after a flush an ingester's responses still report that flush, in milliseconds.
    ///
    /// See ``ReplicaReadEnd/complete(hasFlushedLately:)``.
    public static let flushNoticeTime: Int64 = 10_000

    public var request: SelectRequest
    public var content: Content
    /// Whether this is the only replica that is queried; the flag is not sent to other processes.
    ///
    /// An ingester in the same process then computes no digests, and may deliver pieces from several tasks at once.
    package var isAlone = false

    public init(_ request: SelectRequest, _ content: Content) {
        self.request = request
        self.content = content
    }
}

extension ReplicaRead {
    /// Creates a read of all samples from a single replica, without comparison with other replicas.
    package init(alone request: SelectRequest) {
        self.init(request, .samples(.all))
        isAlone = true
    }
}

/// How a ``ReplicaRead`` has ended.
public enum ReplicaReadEnd: Sendable, Equatable {
    /// The ingester does not support this call, or not for these series; the caller has to use the other read methods.
    case unsupported
    /// The ingester has sent all pieces.
    ///
    /// - Parameter hasFlushedLately: Whether a recent flush may have removed samples of the tenant from memory. A flush
    ///   is recent if it happened at most ``ReplicaRead/flushNoticeTime`` before the end of the read.
    case complete(hasFlushedLately: Bool)
}

/// A part of the answer to a ``ReplicaRead``.
public enum ReplicaPiece: Sendable, Equatable {
    /// Digests of some series, and the full data of some series, which need not be the same ones.
    ///
    /// The series that belongs to a digest may arrive in this piece or in a later piece. A series may arrive more than
    /// once.
    case series(SeriesDigests, PackedSeries)
    case newest(NewestSamples)
    case texts([String])
    /// The number of candidate series examined so far, and their total.
    case progress(Int, of: Int)

    /// The approximate size in memory, in bytes.
    public var size: Int {
        switch self {
        case .series(let digests, let series): 24 * digests.checksums.count + series.size
        case .newest(let newest):
            newest.labels.reduce(28 * newest.groups.count) { $0 + $1.key.count + 40 }
        case .texts(let texts): texts.reduce(0) { $0 + $1.utf8.count + 64 }
        case .progress: 0
        }
    }
}

/// The digests of a replica's series, by which a querier compares replicas without fetching all their chunks.
///
/// A digest consists of the fingerprint and a checksum of one series, and takes 24 bytes.
public struct SeriesDigests: Sendable, Equatable {
    public var fingerprints: [Fingerprint]
    /// For each series, a hash of its fingerprint and of the bytes of its chunks.
    public var checksums: [UInt64]
    /// Whether the series come from an ingester in this process, and so need no validation.
    package var isLocal = false

    /// Empty digests that accompany the series of a read from a single local replica.
    package static var local: SeriesDigests {
        var digests = SeriesDigests()
        digests.isLocal = true
        return digests
    }

    public init(fingerprints: [Fingerprint] = [], checksums: [UInt64] = []) {
        self.fingerprints = fingerprints
        self.checksums = checksums
    }
}

/// For each series, its group and the timestamp of its newest float sample in a time range; used to count series.
public struct NewestSamples: Sendable, Equatable {
    /// The value in ``groups`` for a series whose newest float is a staleness marker.
    public static let stale = UInt32.max

    /// The labels of each group.
    public var labels: [Labels] = []
    public var fingerprints: [Fingerprint] = []
    /// The timestamp of each series' newest sample, in milliseconds.
    public var times: [Int64] = []
    /// For each series, the index of its group in ``labels``, or ``stale``.
    public var groups: [UInt32] = []

    public init() {}
}
