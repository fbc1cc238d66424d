internal import NIOHPACK

/// The version of the messages, which client and server tell each other at the start of a call.
///
/// Each message also carries a version, but the call header makes a call between incompatible versions fail before any
/// message is sent.
enum ProtocolVersion {
    /// Header of requests and responses.
    static let header = "engram-rpc-version"

    /// The headers with the version of this process.
    static let headers: HPACKHeaders = [header: "\(WireHeader.version)"]

    /// Why two processes cannot communicate; nil if they can.
    ///
    /// - Parameter peer: The headers of the other process. A missing version header means version 1, because early
    ///   builds of that version do not send the header.
    static func mismatch(_ peer: HPACKHeaders) -> String? {
        guard let said = peer.first(name: header) else { return nil }
        guard let version = Int(said), WireHeader.readable.contains(version) else {
            return "the other process has version \(said) of the messages, this one has "
                + "\(WireHeader.version); the versions may differ by one at most"
        }
        return nil
    }
}
