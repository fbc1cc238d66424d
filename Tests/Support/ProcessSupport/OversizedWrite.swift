package import TestSupport

/// The ways in which a write request exceeds the size limit that ``flags`` sets.
package enum OversizedWrite: CaseIterable {
    case whole
    /// The request declares 5 GB, and has three bytes.
    case declared
    case chunked

    package static let flags = ["--distributor-max-request-size", "1MiB"]

    package func send(to engram: EngramProcess) throws -> HTTPAnswer {
        let connection = try HTTPConnection(port: engram.port)
        // The server may respond and close the connection before it has read everything.
        try? connection.write(bytes)
        return try connection.readAnswer()
    }

    private var bytes: [UInt8] {
        switch self {
        case .whole:
            return HTTPRequest.push([UInt8](repeating: 7, count: 3 << 20)).bytes
        case .declared:
            var request = HTTPRequest.push([1, 2, 3])
            request.claimedLength = "5000000000"
            return request.bytes
        case .chunked:
            let head = "POST /api/v1/push HTTP/1.1\r\nHost: a\r\nTransfer-Encoding: chunked\r\n\r\n"
            let chunk = "10000\r\n" + String(repeating: "x", count: 0x10000) + "\r\n"
            return Array((head + String(repeating: chunk, count: 48)).utf8)
        }
    }
}
