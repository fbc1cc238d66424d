internal import ClusterInterface
internal import NIOHPACK

/// The headers that identify the target ingester of a call.
extension IngesterIdentity {
    private static let clusterHeader = "engram-cluster"
    /// The header for the instance name; it is binary, because a name may contain any characters.
    private static let instanceHeader = "engram-instance-bin"
    private static let logHeader = "engram-log"

    var headers: HPACKHeaders {
        [
            Self.clusterHeader: HeaderEncoding.percentEncoded(cluster),
            Self.instanceHeader: HeaderEncoding.base64(Array(instance.utf8)),
            Self.logHeader: HeaderEncoding.percentEncoded(logID),
        ]
    }

    /// Reads the identity from the headers of a call; nil if they name no ingester.
    init?(_ headers: HPACKHeaders) {
        guard let instance = headers.first(name: Self.instanceHeader) else { return nil }
        self.init(
            cluster: HeaderEncoding.percentDecoded(headers.first(name: Self.clusterHeader) ?? ""),
            instance: String(decoding: HeaderEncoding.bytes(base64: instance) ?? [], as: UTF8.self),
            logID: HeaderEncoding.percentDecoded(headers.first(name: Self.logHeader) ?? "")
        )
    }
}
