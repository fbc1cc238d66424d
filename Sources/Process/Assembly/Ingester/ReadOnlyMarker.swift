internal import Glibc

/// The file that marks an ingester as read-only; it is beside the log.
struct ReadOnlyMarker: Sendable {
    private let path: String

    /// - Parameter directory: Where the ingester's data is.
    init(directory: String) { path = directory + "/read-only" }

    var isSet: Bool { access(path, F_OK) == 0 }

    func set(_ isReadOnly: Bool) throws(MarkerError) {
        if isReadOnly {
            let file = open(path, O_WRONLY | O_CREAT | O_CLOEXEC, 0o644)
            guard file >= 0 else { throw MarkerError(path: path, code: errno) }
            close(file)
        } else if unlink(path) != 0, errno != ENOENT {
            throw MarkerError(path: path, code: errno)
        }
    }
}

/// The file cannot be written or removed.
struct MarkerError: Error, CustomStringConvertible {
    let path: String
    let code: Int32

    var description: String {
        "\(path) cannot be changed: \(String(cString: strerror(code))); the mode stays as it is"
    }
}
