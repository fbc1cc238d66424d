import Glibc

/// The exit status of a process.
package enum ExitCode: Int32, Sendable {
    /// The process stopped gracefully, or only had to print a text such as that of `--help`.
    case success = 0
    /// A failure while running.
    case failure = 1
    /// Bad flags (`EX_USAGE` of sysexits).
    case usage = 64
    /// Bad configuration (`EX_CONFIG` of sysexits).
    case configuration = 78

    /// Ends the process.
    package func exit() -> Never { Self.exit(status: rawValue) }

    /// Flushes the stdio buffers, and ends the process without running the exit handlers of libraries.
    ///
    /// The handlers are skipped because OpenSSL's handler frees memory that other threads may still use, such as a
    /// thread that is connecting to PostgreSQL.
    package static func exit(status: Int32) -> Never {
        fflush(nil)
        _exit(status)
    }
}
