/// The file that records which ingester a log belongs to: one line with the instance name, and one with the log ID.
package struct InstanceFile: Sendable {
    /// The error for a log that was written under another instance name.
    ///
    /// The ingester must keep its former name, because queries still expect the log's samples from the ingester with
    /// that name.
    struct OtherName: Error, CustomStringConvertible {
        let stored: String
        let wanted: String

        var description: String {
            "ring.instanceID is \(wanted), but the log in data.directory belongs to the ingester \(stored); "
                + "start it as \(stored), and rename it only after it has stopped with SIGTERM"
        }
    }

    let disk: any ProcessDisk
    let instance: String
    let logID: String

    private static let name = "instance"

    /// Returns the instance name saved in a data directory, which is the default of `ring.instanceID`.
    package static func instance(in directory: String) -> String? {
        fields(LocalDisk(directory: directory).text(of: name))?.instance
    }

    func check() throws(OtherName) {
        guard let stored = Self.fields(disk.text(of: Self.name)), stored.logID == logID,
            stored.instance != instance
        else { return }
        throw OtherName(stored: stored.instance, wanted: instance)
    }

    private var text: String { "\(instance)\n\(logID)\n" }

    var isWritten: Bool { disk.text(of: Self.name) == text }

    /// Writes the file if needed; call it before the ingester accepts writes.
    func write() throws { if !isWritten { try disk.setText(text, of: Self.name) } }

    /// Removes the file; call it when the ingester has left the ring.
    func remove() throws { try disk.setText(nil, of: Self.name) }

    private static func fields(_ text: String?) -> (instance: String, logID: String)? {
        guard let lines = text?.split(whereSeparator: \.isNewline), lines.count == 2 else {
            return nil
        }
        return (String(lines[0]), String(lines[1]))
    }
}
