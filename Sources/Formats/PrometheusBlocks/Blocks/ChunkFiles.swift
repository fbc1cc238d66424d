internal import MetricsModel

/// The chunk files of a block, of which one is open at a time.
struct ChunkFiles {
    private let openFile: (Int) throws(PrometheusFormatError) -> any ByteSource
    /// The current file, or the error from opening it.
    ///
    /// The result is cached, because the next chunks are in the same file.
    private var current: (number: Int, window: Result<SourceWindow, PrometheusFormatError>)?

    init(open: @escaping (Int) throws(PrometheusFormatError) -> any ByteSource) { openFile = open }

    /// Verifies a chunk, and appends its samples that lie in a range.
    mutating func decode(
        _ reference: UInt64,
        within range: TimeRange,
        into samples: inout SampleColumns
    ) throws(PrometheusFormatError) {
        let window = try window(Int(reference >> 32))
        let data = try window.part(at: Int(reference & 0xffff_ffff))
        // A chunk consists of an encoding byte and the data, but its stored length counts only the data. So read one
        // more byte.
        let start = data.lowerBound
        try window.verify(start..<data.upperBound + 1, of: "a chunk")
        try window.fields(at: start, count: data.count + 1) {
            reader throws(PrometheusFormatError) in
            let encoding = try reader.byte()
            try ChunkDecoder.decode(
                bytes: reader.rest,
                encoding: encoding,
                within: range,
                into: &samples
            )
        }
    }

    private mutating func window(_ number: Int) throws(PrometheusFormatError) -> SourceWindow {
        if let current, current.number == number { return try current.window.get() }
        let opened = Result { () throws(PrometheusFormatError) in
            let window = SourceWindow(try openFile(number))
            _ = try window.version(afterMagic: PrometheusBlockLayout.chunksMagic, known: 1...1)
            return window
        }
        current = (number, opened)
        return try opened.get()
    }
}
