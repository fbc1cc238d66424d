/// The ``WriteBatch/ringAge`` of the next batch on the push stream.
///
/// Earlier versions refuse this message. So the client sends ``header`` in its request, and sends the message only if
/// the server repeats the header in its response.
struct RingAgeMessage: WireMessage, Equatable {
    static let kind: UInt8 = 18
    static let header = "engram-ring-age"

    /// The age in milliseconds, which is never negative.
    let age: Int64

    init(age: Int64) { self.age = age }

    var bodySize: Int { 8 }

    func write(into writer: inout RPCWriter) { writer.integer(age) }

    init(from reader: inout RPCReader) throws(RPCMessageError) {
        age = Int64(clamping: try reader.integer(UInt64.self))
    }
}
