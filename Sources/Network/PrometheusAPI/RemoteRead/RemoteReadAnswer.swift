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

    /// The pending series are compressed as one part as soon as they reach this size in bytes.
    private static let partSize = 256 << 10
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

    /// Adds the next series of the current query.
    @Sendable func add(_ labels: Labels, _ samples: SampleColumns) throws {
        var samples = samples
        samples.histograms.exposeResets()
        try state.withLock { state in
            switch form {
            case .samples:
                state.pending += RemoteReadMessages.series(labels, samples)
                if state.pending.count >= Self.partSize { try compress(&state) }
            case .streamedChunks:
                let all = PrometheusChunk.chunks(of: samples, keepingStarts: keepsStarts)
                for chunks in Self.frames(all) {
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
            try compress(&state)
            let beginning = RemoteReadMessages.beginning(ofResultWith: state.querySize)
            state.size += beginning.count + state.querySize
            state.beginnings.append((state.queryStart, SnappyBlock.part(beginning)))
            state.queryStart = state.spool.count
            state.querySize = 0
        }
    }

    private func compress(_ state: inout State) throws {
        guard !state.pending.isEmpty else { return }
        state.querySize += state.pending.count
        try checkSize(state.size + state.querySize)
        try state.spool.append(SnappyBlock.part(state.pending))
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
