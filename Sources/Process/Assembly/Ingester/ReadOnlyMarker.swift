/// The file that marks an ingester as read-only; it is stored next to the write-ahead log.
struct ReadOnlyMarker: Sendable {
    /// The file cannot be written or removed.
    struct Failure: Error, CustomStringConvertible {
        let cause: any Error

        var description: String { "\(cause); the mode stays as it is" }
    }

    let disk: any ProcessDisk

    private static let name = "read-only"

    var isSet: Bool { disk.text(of: Self.name) != nil }

    func set(_ isReadOnly: Bool) throws(Failure) {
        do {
            try disk.setText(isReadOnly ? "" : nil, of: Self.name)
        } catch {
            throw Failure(cause: error)
        }
    }
}
