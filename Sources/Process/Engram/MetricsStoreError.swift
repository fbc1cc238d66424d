/// Why a call of a ``MetricsStore`` has failed.
public enum MetricsStoreError: Error, Equatable, CustomStringConvertible {
    /// Some samples were permanently refused, and all others are stored; the message names the first refused sample and
    /// counts the refusals by reason.
    case refused(count: Int, message: String)
    /// The path is empty or has a null byte, or it is relative and there is no working directory.
    case invalidDirectory(String)
    /// The store was closed.
    case closed
    /// The background work has failed, and the store has closed itself; open it again.
    case failed(cause: String)

    public var description: String {
        switch self {
        case .refused(_, let message): message
        case .invalidDirectory(let path): "\(path.debugDescription) is not the path of a folder"
        case .closed: "the store is closed"
        case .failed(let cause): "the store has stopped: \(cause)"
        }
    }
}
