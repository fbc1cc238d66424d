internal import NIOCore

/// How the body of a response is compressed.
enum ContentCoding: String {
    case gzip
    case zstd

    /// The minimum size in bytes of a body that is compressed; smaller bodies fit into one packet.
    static let threshold = 1024

    /// The coding that the client prefers; nil if the response should not be compressed.
    ///
    /// With equal weights zstd wins, because it is much cheaper. `*` means gzip, which every client knows.
    /// - Parameters:
    ///   - fields: The values of `Accept-Encoding` (RFC 9110, section 12.5.3).
    ///   - knowsZstd: Whether the response can be compressed with zstd.
    static func preferred(in fields: [String], knowsZstd: Bool = true) -> ContentCoding? {
        let weights = weights(in: fields)
        let identity = weights["identity"] ?? 0
        let gzip = weights["gzip"] ?? weights["x-gzip"] ?? weights["*"] ?? 0
        let zstd = knowsZstd ? weights["zstd"] ?? 0 : 0
        guard max(gzip, zstd) > 0, max(gzip, zstd) >= identity else { return nil }
        return zstd >= gzip ? .zstd : .gzip
    }

    /// The number of bytes to compress between two checks for cancellation; gzip needs about 10 ms for this many.
    static let partSize = 1 << 20

    /// Compresses at the fastest level, because each response is sent only once.
    ///
    /// - Parameter check: Called before each part of ``partSize`` bytes; an error that it throws ends the work.
    func compress(_ bytes: ByteBuffer, check: () throws -> Void = {}) throws -> ByteBuffer {
        switch self {
        case .gzip: try GzipStream.compress(bytes, check: check)
        case .zstd: try ZstdStream.compress(bytes, check: check)
        }
    }

    /// Maps each coding's lower-case name to its weight from 0 to 1; a weight that is not a number counts as 0.
    private static func weights(in fields: [String]) -> [String: Double] {
        var weights: [String: Double] = [:]
        for element in fields.flatMap({ $0.split(separator: ",") }) {
            let parts = element.split(separator: ";").map { part in
                part.filter { $0 != " " && $0 != "\t" }.lowercased()
            }
            guard let name = parts.first else { continue }
            let weight = parts.dropFirst().first { $0.hasPrefix("q=") }
            weights[name] = weight.map { Double($0.dropFirst(2)) ?? 0 } ?? 1
        }
        return weights
    }
}

/// A compression library failed, which happens only when memory runs out.
struct CompressionError: Error {
    let coding: ContentCoding
    /// The library's error code.
    let code: Int
}
