/// Why a call has failed: the status that the server sent, or the error that prevented a status from arriving.
struct CallError: Error {
    /// The gRPC status codes that Engram sends or handles; the raw values are the numbers that gRPC assigns.
    enum Code: Int {
        case cancelled = 1
        /// Any code that is not in this list.
        case unknown = 2
        case invalidArgument = 3
        case deadlineExceeded = 4
        case resourceExhausted = 8
        case failedPrecondition = 9
        case unimplemented = 12
        case internalError = 13
        case unavailable = 14
    }

    var code: Code
    var message: String
    /// The bytes of the ``RemoteFailure`` that came with the status.
    var failure: [UInt8]?
    /// Whether the server has certainly not begun the call, so that it can be made again.
    var isUnprocessed = false

    init(_ code: Code, _ message: String) {
        self.code = code
        self.message = message
    }
}
