/// A message between Engram's processes; `docs/reference/formats/rpc.md` shows the byte layout of each message.
///
/// Integers and columns are little-endian, which is the byte order of all supported machines.
protocol WireMessage: Sendable {
    static var kind: UInt8 { get }

    /// Size of the message without its header, in bytes.
    var bodySize: Int { get }

    func write(into writer: inout RPCWriter)

    /// Reads the body; the caller checks the header and trailing bytes.
    init(from reader: inout RPCReader) throws(RPCMessageError)
}

/// The start of every message: its version, its kind, and two bytes of flags for the features that a reader needs.
enum WireHeader {
    /// The version that is written.
    static let version: UInt8 = 1
    /// The versions that can be read: the previous, the current and the next one, for rolling upgrades.
    ///
    /// The first version is 1.
    static let readable = max(1, Int(version) - 1)...Int(version) + 1
    static let size = 4
}

extension WireMessage {
    var encodedSize: Int { WireHeader.size + bodySize }

    /// Writes the whole message into memory of ``encodedSize`` bytes.
    func encode(into bytes: UnsafeMutableRawBufferPointer) {
        var writer = RPCWriter(bytes)
        writer.integer(WireHeader.version)
        writer.integer(Self.kind)
        writer.integer(UInt16(0))
        write(into: &writer)
        precondition(writer.offset == bytes.count, "message smaller than its encodedSize")
    }

    func encoded() -> [UInt8] {
        [UInt8](unsafeUninitializedCapacity: encodedSize) { target, count in
            encode(into: UnsafeMutableRawBufferPointer(target))
            count = target.count
        }
    }

    init(decoding bytes: UnsafeRawBufferPointer) throws(RPCMessageError) {
        var reader = RPCReader(bytes)
        let version = try reader.integer(UInt8.self)
        guard WireHeader.readable.contains(Int(version)) else {
            throw .unsupportedVersion(found: version)
        }
        reader.isNewer = version > WireHeader.version
        let kind = try reader.integer(UInt8.self)
        guard kind == Self.kind else { throw .unexpectedKind(expected: Self.kind, found: kind) }
        let needs = try reader.integer(UInt16.self)
        guard needs == 0 else { throw .unknownNeeds(needs) }
        try self.init(from: &reader)
        // Allow trailing bytes in a message of a newer version, because that version may append new fields after the
        // known ones.
        if !reader.isNewer { try reader.finish() }
    }

    init(decoding bytes: [UInt8]) throws(RPCMessageError) {
        self = try bytes.withUnsafeBufferPointer { bytes throws(RPCMessageError) in
            try Self(decoding: UnsafeRawBufferPointer(bytes))
        }
    }
}
