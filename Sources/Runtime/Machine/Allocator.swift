internal import Glibc

/// Wrappers for the memory controls of jemalloc and the kernel.
///
/// The jemalloc wrappers do nothing if jemalloc is not linked.
enum Allocator {
    private typealias Control =
        @convention(c) (
            UnsafePointer<CChar>, UnsafeMutableRawPointer?, UnsafeMutableRawPointer?,
            UnsafeMutableRawPointer?, Int
        ) -> Int32
    private typealias ProcessControl = @convention(c) (Int32, UInt, UInt, UInt, UInt) -> Int32

    private static let control = function("mallctl", as: Control.self)
    /// `PR_SET_THP_DISABLE` of `linux/prctl.h`.
    private static let disableHugePages: Int32 = 41

    /// Gives freed memory back to the system now, instead of within ten seconds.
    static func releaseFreedMemory() {
        // 4096 stands for all arenas.
        _ = control?("arena.4096.purge", nil, nil, nil, 0)
    }

    static func turnOffHugePages() {
        // Swift does not import the variadic `prctl`; calling it with a fixed signature works for integers on Linux.
        _ = function("prctl", as: ProcessControl.self)?(disableHugePages, 1, 0, 0, 0)
    }

    private static func function<Function>(_ name: String, as type: Function.Type) -> Function? {
        dlsym(nil, name).map { unsafeBitCast($0, to: type) }
    }
}
