internal import ClusterInterface
internal import MetricsModel

extension SampleChange: ListItem {
    static let listKind: UInt8 = 13
    /// The size in bytes of three 64-bit fields: the start and end of the range, and the change number.
    static let leastSize = 24

    var encodedSize: Int { Self.leastSize }

    func write(into writer: inout RPCWriter) {
        writer.integer(range.start)
        writer.integer(range.end)
        writer.integer(number)
    }

    init(from reader: inout RPCReader) throws(RPCMessageError) {
        let start = try reader.integer(Int64.self)
        let end = try reader.integer(Int64.self)
        self.init(
            range: TimeRange(start: start, end: end),
            number: try reader.integer(UInt64.self)
        )
    }
}
