internal import Glibc

/// The limit on open file descriptors, and the shares of it that HTTP and RPC connections may use.
///
/// The remaining descriptors are kept for the log, the store, calls to other servers and the runtime. This reserve
/// matters, because the runtime ends the process if it cannot open a file.
package struct FileLimit: Sendable {
    package let count: Int

    package var httpConnections: Int { count / 2 }
    package var rpcConnections: Int { count / 4 }

    /// Raises the soft limit of this process to the hard one, as far as the system allows.
    package static func raise() -> FileLimit {
        let resource = __rlimit_resource_t(RLIMIT_NOFILE.rawValue)
        var limit = rlimit(rlim_cur: 1024, rlim_max: 1024)
        if getrlimit(resource, &limit) == 0 {
            var raised = rlimit(rlim_cur: limit.rlim_max, rlim_max: limit.rlim_max)
            if setrlimit(resource, &raised) == 0 { limit = raised }
        }
        return FileLimit(count: Int(clamping: limit.rlim_cur))
    }
}
