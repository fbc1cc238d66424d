internal import ClusterInterface

/// The error of a call, as it is sent to the client.
enum RemoteFailure: WireMessage, Equatable {
    case ingester(IngesterError)
    /// Any other error, as a text.
    case other(String)

    static let kind: UInt8 = 3

    /// The maximum size of an error text in bytes; longer texts are truncated, because errors are also sent in headers.
    static let maximumTextSize = 512

    init(_ error: any Error) {
        switch error {
        case let error as IngesterError: self = .ingester(error)
        case let error as RPCMessageError: self = .ingester(.invalidRequest(error.description))
        default: self = .other(String(describing: error))
        }
    }

    var bodySize: Int { 1 + 8 + 4 + Self.cut(parts.text).utf8.count }

    func write(into writer: inout RPCWriter) {
        writer.integer(parts.code)
        writer.integer(parts.limit)
        writer.text(Self.cut(parts.text))
    }

    init(from reader: inout RPCReader) throws(RPCMessageError) {
        let code = try reader.integer(UInt8.self)
        let limit = try reader.integer(Int64.self)
        let text = try reader.text("error")
        switch code {
        case 0: self = .other(text)
        case 1: self = .ingester(.notAcceptingWrites(state: text))
        case 2: self = .ingester(.storageFailed(text))
        case 3: self = .ingester(.overloaded(what: text, limit: Int(limit)))
        case 4: self = .ingester(.invalidRequest(text))
        case 5: self = .ingester(.notAcceptingReads(state: text))
        case 6... where reader.isNewer: self = .other(text)
        default: throw .invalidField("error", found: UInt64(code))
        }
    }

    private var parts: (code: UInt8, limit: Int64, text: String) {
        switch self {
        case .other(let text): (0, 0, text)
        case .ingester(.notAcceptingWrites(let state)): (1, 0, state)
        case .ingester(.storageFailed(let cause)): (2, 0, cause)
        case .ingester(.overloaded(let what, let limit)): (3, Int64(limit), what)
        case .ingester(.invalidRequest(let what)): (4, 0, what)
        case .ingester(.notAcceptingReads(let state)): (5, 0, state)
        }
    }

    private static func cut(_ text: String) -> String {
        guard text.utf8.count > maximumTextSize else { return text }
        // The result may exceed the limit by two bytes, because a split character becomes the three-byte U+FFFD.
        return String(decoding: text.utf8.prefix(maximumTextSize), as: UTF8.self)
    }
}
