internal import ClusterInterface

/// The ``WriteBatch/outdatedRing`` of the next batch on the push stream.
///
/// Earlier versions refuse this message. So the client sends ``header`` in its request, and sends the message only if
/// the server repeats the header in its response.
struct OutdatedRingMessage: WireMessage, Equatable {
    static let kind: UInt8 = 18
    static let header = "engram-outdated-ring"

    private(set) var ring: OutdatedRing

    init(_ ring: OutdatedRing) { self.ring = ring }

    var bodySize: Int { ring.deadInstances.reduce(12) { $0 + 4 + $1.utf8.count } }

    func write(into writer: inout RPCWriter) {
        writer.integer(ring.age)
        writer.integer(UInt32(ring.deadInstances.count))
        for instance in ring.deadInstances { writer.text(instance) }
    }

    init(from reader: inout RPCReader) throws(RPCMessageError) {
        ring = OutdatedRing(age: Int64(clamping: try reader.integer(UInt64.self)))
        for _ in 0..<(try reader.count(itemsOfAtLeast: 4)) {
            ring.deadInstances.append(try reader.text("instance"))
        }
    }
}
