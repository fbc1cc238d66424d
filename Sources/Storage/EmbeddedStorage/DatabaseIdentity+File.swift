internal import ClusterInterface
internal import Glibc

extension DatabaseIdentity {
    /// Derives the identity of an SQLite file from its inode, its device and the kernel's boot ID.
    ///
    /// The identity distinguishes the file from its copies. An ordinary copy has a different inode. A copy in a disk
    /// snapshot has the same inode, but the device or the boot ID differs.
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
