internal import ClusterInterface
internal import Glibc

extension DatabaseIdentity {
    /// The identity of an SQLite file.
    ///
    /// A copy has another inode. A snapshot of the disk has the same inode, but another device or kernel boot ID.
    init(file path: String) throws(StoreError) {
        var status = stat()
        guard stat(path, &status) == 0 else {
            throw .unavailable("\(path): \(String(cString: strerror(errno)))")
        }
        var boot = [UInt8](repeating: 0, count: 36)
        let handle = open("/proc/sys/kernel/random/boot_id", O_RDONLY | O_CLOEXEC)
        defer { if handle >= 0 { close(handle) } }
        let count = handle < 0 ? 0 : max(0, read(handle, &boot, boot.count))
        self.init(
            origin: "file/\(status.st_ino)",
            term:
                "\(String(decoding: boot[..<count], as: UTF8.self))/\(status.st_dev)/\(status.st_ino)"
        )
    }
}
