internal import Glibc

/// The processors that this process may use.
package enum SystemCores {
    package static var count: Int { max(1, Int(sysconf(Int32(_SC_NPROCESSORS_ONLN)))) }
}
