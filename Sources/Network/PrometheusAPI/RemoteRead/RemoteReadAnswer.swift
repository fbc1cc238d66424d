internal import ChunkCoding
internal import HTTPTypes
internal import Hummingbird
internal import MetricsModel
internal import NIOCore
internal import RemoteWrite
internal import Synchronization

/// Writes the response to remote read while series are read.
final class RemoteReadAnswer: Sendable {
    private struct State {
        var spool: AnswerSpool
        /// The encoded series that have not been compressed yet.
        var pending: [UInt8] = []
        /// The uncompressed size in bytes of the series of the current query.
        var querySize = 0
        /// Where the current query begins in the spool.
        var queryStart = 0
        var queryCount = 0
        /// For each query, the offset in the spool at which its series begin, and the compressed header to insert
        /// there.
        var beginnings: [(offset: Int, bytes: [UInt8])] = []
        /// The uncompressed size in bytes of all queries that have ended.
        var size = 0
    }

    private let form: ReadRequest.Form
    private let keepsStarts: Bool
    private let checkSize: @Sendable (Int) throws -> Void
    private let state: Mutex<State>

    /// The pending series are compressed as soon as they reach this size in bytes.
    private static let partSize = 256 << 10
    /// The maximum number of bytes that are compressed at once, so that a read can stop within a long series.
    private static let maximumPartSize = 4 << 20
    /// The maximum size in bytes of the chunks in a message, unless a single chunk is larger.
    ///
    /// Prometheus treats each message as a separate series, so the limit is high enough for nearly every series to fit
    /// into one message. Prometheus accepts messages of at most 50 MB.
    private static let maximumFrameSize = 16 << 20

    /// - Parameters:
    ///   - keepsStarts: Whether the client reads chunks with start timestamps.
    ///   - checkSize: Throws if the given size in bytes exceeds the limit for the response.
    init(
        _ form: ReadRequest.Form,
        keepsStarts: Bool = false,
        spool: AnswerSpool,
        checkSize: @escaping @Sendable (Int) throws -> Void
    ) {
        self.form = form
        self.keepsStarts = keepsStarts
        self.checkSize = checkSize
        state = Mutex(State(spool: spool))
    }

    /// Adds the next series of the current query, and calls `check` regularly if the series is long.
    @Sendable func add(
        _ labels: Labels,
        _ samples: SampleColumns,
        _ check: @Sendable () throws -> Void
    ) throws {
        var samples = samples
        try samples.histograms.exposeResets(check: check)
        try state.withLock { state in
            switch form {
            case .samples:
                state.pending += try RemoteReadMessages.series(labels, samples, check: check)
                if state.pending.count >= Self.partSize { try compress(&state, check: check) }
            case .streamedChunks:
                let all = try PrometheusChunk.chunks(
                    of: samples,
                    keepingStarts: keepsStarts,
                    check: check
                )
                for (index, chunks) in Self.frames(all).enumerated() {
                    if index > 0 { try check() }
                    let frame = RemoteReadMessages.frame(labels, chunks, query: state.queryCount)
                    try checkSize(state.spool.count + frame.count)
                    try state.spool.append(frame)
                }
            }
        }
    }

    private static func frames(_ chunks: [PrometheusChunk]) -> [[RemoteReadMessages.Chunk]] {
        var frames: [[RemoteReadMessages.Chunk]] = [[]]
        var size = 0
        for chunk in chunks {
            if size + chunk.bytes.count > maximumFrameSize, size > 0 {
                frames.append([])
                size = 0
            }
            size += chunk.bytes.count
            frames[frames.count - 1].append(
                RemoteReadMessages.Chunk(
                    minTime: chunk.minTime,
                    maxTime: chunk.maxTime,
                    encoding: chunk.encoding.rawValue,
                    bytes: chunk.bytes
                )
            )
        }
        return frames
    }

    /// Ends the current query; it must be called for every query, even one without series.
    func endQuery() throws {
        try state.withLock { state in
            state.queryCount += 1
            guard form == .samples else { return }
            try compress(&state, check: {})
            let beginning = RemoteReadMessages.beginning(ofResultWith: state.querySize)
            state.size += beginning.count + state.querySize
            state.beginnings.append((state.queryStart, SnappyBlock.part(beginning)))
            state.queryStart = state.spool.count
            state.querySize = 0
        }
    }

    private func compress(_ state: inout State, check: @Sendable () throws -> Void) throws {
        guard !state.pending.isEmpty else { return }
        state.querySize += state.pending.count
        try checkSize(state.size + state.querySize)
        for start in stride(from: 0, to: state.pending.count, by: Self.maximumPartSize) {
            if start > 0 { try check() }
            let end = min(start + Self.maximumPartSize, state.pending.count)
            let part = SnappyBlock.part(Array(state.pending[start..<end]))
            try state.spool.append(part)
        }
        state.pending.removeAll(keepingCapacity: true)
    }

    func response(to connection: (any Channel)?) throws -> Response {
        try state.withLock { state in
            guard form == .samples else {
                return Response(
                    status: .ok,
                    headers: [
                        .contentType:
                            "application/x-streamed-protobuf; proto=prometheus.ChunkedReadResponse"
                    ],
                    body: state.spool.body(to: connection)
                )
            }
            guard state.size <= SnappyBlock.maximumSize else {
                throw APIError(
                    .execution,
                    "the samples have \(state.size) bytes, and this form of remote read can have at most "
                        + "\(SnappyBlock.maximumSize)"
                )
            }
            let beginning = (offset: 0, bytes: SnappyBlock.beginning(of: state.size))
            return Response(
                status: .ok,
                headers: [.contentType: "application/x-protobuf", .contentEncoding: "snappy"],
                body: state.spool.body(
                    inserting: [beginning] + state.beginnings,
                    to: connection
                )
            )
        }
    }
}
