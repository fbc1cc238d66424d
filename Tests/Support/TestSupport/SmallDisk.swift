import Foundation

/// A small in-memory file system that a test can fill and make read-only.
///
/// Creating one requires permission to mount file systems.
package final class SmallDisk {
    package let path: String

    /// Whether this process may mount one.
    package static let isPossible = (try? SmallDisk(megabytes: 1)) != nil

    package init(megabytes: Int) throws {
        let url = FileManager.default.temporaryDirectory
            .appending(path: "engram-disk-\(UUID().uuidString)")
        try FileManager.default.createDirectory(at: url, withIntermediateDirectories: true)
        path = url.path
        do {
            try Command.run(["mount", "-t", "tmpfs", "-o", "size=\(megabytes)m", "tmpfs", path])
        } catch {
            try? FileManager.default.removeItem(atPath: path)
            throw error
        }
    }

    deinit {
        // Unmounts lazily, because files may still be open.
        _ = try? Command.run(["umount", "--lazy", path])
        try? FileManager.default.removeItem(atPath: path)
    }

    /// Fills all free space; call it again to fill space that has been freed since.
    package func fill() throws {
        guard let file = fopen(filler, "a") else { throw TestSupportError("no \(filler)") }
        let block = [UInt8](repeating: 1, count: 4096)
        while fwrite(block, 1, block.count, file) == block.count, fflush(file) == 0 {}
        fclose(file)
    }

    package func makeRoom() throws { try FileManager.default.removeItem(atPath: filler) }

    /// Remounts the disk; making it read-only fails while files are open for writing.
    package func setReadOnly(_ isReadOnly: Bool) throws {
        try Command.run(["mount", "-o", "remount," + (isReadOnly ? "ro" : "rw"), path])
    }

    private var filler: String { path + "/filler" }
}
