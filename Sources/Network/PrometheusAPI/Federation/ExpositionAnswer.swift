internal import NIOCore
internal import Querying
internal import Synchronization

/// Writes samples in one exposition format.
protocol ExpositionWriter {
    /// The output that has not been taken yet.
    var bytes: ByteBuffer { get set }
    /// The number of native histograms that the format could not express.
    var omittedCount: Int { get }

    /// Adds a sample whose labels have been prepared by ``ExpositionFormat/labels(of:)``.
    ///
    /// Samples have to be sorted by metric name. Within a metric, floats have to come before histograms.
    mutating func add(_ sample: NewestSample)
    /// Completes the output after the last sample.
    mutating func finish()
}

/// Writes the response of `/federate` while samples are read.
final class ExpositionAnswer: Sendable {
    enum Result {
        case short(ByteBuffer)
        /// A response that is too long for memory, and is therefore partly in a file.
        ///
        /// The response is already compressed if the client asked for compression.
        case long(AnswerSpool)
    }

    private struct State {
        var writer: any ExpositionWriter
        var spool: AnswerSpool
        var gzip: GzipStream?
        /// The uncompressed size in bytes of the output that was moved to the spool.
        var size = 0
    }

    private let state: Mutex<State>
    private let checkSize: @Sendable (Int) throws -> Void

    /// - Parameters:
    ///   - isCompressed: Whether to compress a long response with gzip.
    ///   - checkSize: Throws if the given size in bytes exceeds the limit for the response.
    init(
        _ format: ExpositionFormat,
        isCompressed: Bool,
        spool: AnswerSpool,
        checkSize: @escaping @Sendable (Int) throws -> Void
    ) throws {
        var state = State(
            writer: ExpositionText(format),
            spool: spool
        )
        if format.kind == .messages { state.writer = ExpositionMessages() }
        if isCompressed { state.gzip = try GzipStream() }
        self.state = Mutex(state)
        self.checkSize = checkSize
    }

    @Sendable func add(_ sample: NewestSample) throws {
        try state.withLock { state in
            state.writer.add(sample)
            guard state.writer.bytes.readableBytes >= ContentCoding.partSize else { return }
            try spill(&state, isLast: false)
        }
    }

    func finish() throws -> Result {
        try state.withLock { state in
            state.writer.finish()
            guard state.size > 0 else { return .short(state.writer.bytes) }
            try spill(&state, isLast: true)
            return .long(state.spool)
        }
    }

    /// Warnings about samples that were omitted because the format cannot express them.
    var warnings: [String] {
        let count = state.withLock { $0.writer.omittedCount }
        guard count > 0 else { return [] }
        return ["the native histograms of \(count) series are omitted; ask for the protobuf format"]
    }

    private func spill(_ state: inout State, isLast: Bool) throws {
        state.size += state.writer.bytes.readableBytes
        try checkSize(state.size)
        while state.writer.bytes.readableBytes > 0 || isLast {
            let size = min(state.writer.bytes.readableBytes, ContentCoding.partSize)
            guard let part = state.writer.bytes.readSlice(length: size) else { break }
            let isEnd = isLast && state.writer.bytes.readableBytes == 0
            if let gzip = state.gzip {
                var compressed = ByteBuffer()
                try part.withUnsafeReadableBytes {
                    try gzip.write($0, isLast: isEnd, to: &compressed)
                }
                try state.spool.append(compressed)
            } else {
                try state.spool.append(part)
            }
            if isEnd { break }
        }
        state.writer.bytes.clear()
    }
}
