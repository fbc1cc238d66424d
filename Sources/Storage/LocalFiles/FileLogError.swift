internal import Glibc

/// Why a log, a lock or a directory cannot be opened, read or written.
package enum FileLogError: Error, Equatable, CustomStringConvertible {
    /// The directory is in use by another process, or by another log in this one.
    case locked(directory: String)
    /// A system call failed; `offset` is the position in the file, if there is one.
    case system(operation: String, path: String, offset: Int? = nil, code: Int32)
    /// The log was closed before the record was written.
    case closed

    package var description: String {
        switch self {
        case .locked(let directory):
            "the log directory \"\(directory)\" is in use by another process"
        case .system(let operation, let path, let offset, let code):
            "\(operation) \"\(path)\"\(offset.map { " at offset \($0)" } ?? ""): "
                + "\(String(cString: strerror(code))) (errno \(code))"
        case .closed: "the log is closed"
        }
    }
}
