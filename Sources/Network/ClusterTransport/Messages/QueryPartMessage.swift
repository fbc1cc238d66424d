/// A slice of an encoded query part or of its encoded result.
struct QueryPartMessage: WireMessage, Equatable {
    static let kind: UInt8 = 17

    var bytes: ArraySlice<UInt8>

    init(_ bytes: ArraySlice<UInt8>) { self.bytes = bytes }

    var bodySize: Int { 4 + bytes.count }

    func write(into writer: inout RPCWriter) {
        writer.integer(UInt32(bytes.count))
        writer.bytes(bytes)
    }

    init(from reader: inout RPCReader) throws(RPCMessageError) {
        bytes = try reader.bytes(try reader.count(itemsOfAtLeast: 1))[...]
    }
}
