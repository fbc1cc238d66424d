import Foundation
import Glibc
import TestSupport

/// A program that a test starts.
///
/// It ends when the test process ends, even after a crash.
///
/// A shell runs the program, and exits with the program's status. When the test process ends, the shell's standard
/// input closes, and the shell kills the program.
package final class RunningProgram {
    /// The process ID of the program, not of the shell.
    package let processID: Int32
    private let shell: Process
    /// The standard input of the shell; open as long as the program may run.
    private let input: FileHandle

    private static let script = """
        log=$1; shift; exec 3<&0
        "$@" >>"$log" 2>&1 </dev/null 3<&- & child=$!
        echo $child; exec >/dev/null 2>&1
        { read -r word; kill -s KILL $child; } <&3 & watcher=$!
        wait $child; status=$?
        kill -s KILL $watcher
        exit $status
        """

    /// - Parameters:
    ///   - environment: added to a `PATH` and nothing else.
    ///   - log: file that gets standard output and standard error.
    package init(command: [String], environment: [String: String] = [:], log: String) throws {
        let shell = Process()
        let input = Pipe()
        let output = Pipe()
        _ = fcntl(input.fileHandleForWriting.fileDescriptor, F_SETFD, FD_CLOEXEC)
        shell.executableURL = URL(fileURLWithPath: "/bin/sh")
        shell.arguments = ["-c", Self.script, "sh", log] + command
        shell.currentDirectoryURL = URL(fileURLWithPath: "/")
        let path = ProcessInfo.processInfo.environment["PATH"] ?? "/usr/bin:/bin"
        shell.environment = environment.merging(["PATH": path]) { given, _ in given }
        shell.standardInput = input
        shell.standardOutput = output
        try Self.runWithAllSignals(shell)
        guard let processID = Int32(Self.line(from: output.fileHandleForReading)) else {
            throw TestSupportError("\(command[0]) did not start")
        }
        self.processID = processID
        self.shell = shell
        self.input = input.fileHandleForWriting
    }

    /// Reads a line with `read(2)`, because `FileHandle` crashes this process if a signal interrupts the read.
    private static func line(from handle: FileHandle) -> String {
        var line: [UInt8] = []
        var byte: UInt8 = 0
        while true {
            let count = read(handle.fileDescriptor, &byte, 1)
            if count < 0, errno == EINTR { continue }
            guard count == 1, byte != UInt8(ascii: "\n") else {
                return String(decoding: line, as: UTF8.self)
            }
            line.append(byte)
        }
    }

    deinit { killNow() }

    package var isRunning: Bool { shell.isRunning }

    /// Kills the program, and waits for its end.
    package func killNow() {
        guard shell.isRunning else { return }
        kill(processID, SIGKILL)
        shell.waitUntilExit()
    }

    package func send(_ signal: Int32) {
        if shell.isRunning { kill(processID, signal) }
    }

    /// The exit status, or 128 plus the number of the signal that ended the program.
    package func exitStatus(within seconds: Double = 60) throws -> Int32 {
        try eventually(within: seconds, "the end of process \(processID)", every: 0.01) {
            !shell.isRunning
        }
        return shell.terminationStatus
    }

    /// The peak resident memory in bytes since the start, or since ``resetPeakSize()``.
    package func peakSize() throws -> Int { try size("VmHWM") }

    /// Reads a size field of `proc_pid_status(5)`, in bytes.
    package func size(_ name: String) throws -> Int {
        let status = try String(contentsOfFile: "/proc/\(processID)/status", encoding: .utf8)
        let line = status.split(separator: "\n").first { $0.hasPrefix(name + ":") }
        let kilobytes = line?.split(separator: " ").compactMap { Int($0) }.first
        guard let kilobytes else { throw TestSupportError("no \(name) in \(status)") }
        return kilobytes * 1024
    }

    /// The seconds that all its threads have computed; see `proc_pid_stat(5)`.
    package func processorTime() throws -> Double {
        let stat = try String(contentsOfFile: "/proc/\(processID)/stat", encoding: .utf8)
        let fields = stat.split(separator: ") ").last?.split(separator: " ") ?? []
        let ticks = fields.dropFirst(11).prefix(2).compactMap { Double($0) }.reduce(0, +)
        return ticks / Double(sysconf(Int32(_SC_CLK_TCK)))
    }

    /// Waits for a condition, with a limit on the program's CPU time instead of on the elapsed time.
    ///
    /// - Throws: If the program's total CPU time reaches `cpuSeconds`, or if the program seems stuck because it uses
    ///   less than one second of CPU time in a minute.
    package func waitWhileComputing(
        atMost cpuSeconds: Double,
        for what: @autoclosure () -> String,
        _ condition: () throws -> Bool
    ) throws {
        while try !condition() {
            let used = try processorTime()
            guard used < cpuSeconds else {
                throw TestSupportError("no \(what()) after \(used) s of CPU time")
            }
            try eventually(within: 60, "progress after \(used) s of CPU time, and no \(what())") {
                try condition() || processorTime() >= used + 1
            }
        }
    }

    /// See `proc_pid_clear_refs(5)`.
    package func resetPeakSize() throws {
        try "5".write(toFile: "/proc/\(processID)/clear_refs", atomically: false, encoding: .utf8)
    }

    package func threadNames() throws -> [String] {
        let threads = "/proc/\(processID)/task"
        // A thread may end meanwhile.
        return try FileManager.default.contentsOfDirectory(atPath: threads)
            .compactMap { try? String(contentsOfFile: "\(threads)/\($0)/comm", encoding: .utf8) }
            .map { $0.trimmingCharacters(in: .newlines) }
    }

    /// The niceness of each thread; empty after the program has ended.
    package func threadNiceness() -> [Int32] {
        let threads = try? FileManager.default.contentsOfDirectory(
            atPath: "/proc/\(processID)/task"
        )
        return (threads ?? []).compactMap { id_t($0) }.compactMap(Self.niceness(ofThread:))
    }

    /// - Parameter thread: 0 for the calling thread.
    /// - Returns: nil if the thread has ended.
    package static func niceness(ofThread thread: UInt32) -> Int32? {
        errno = 0
        let niceness = getpriority(__priority_which_t(PRIO_PROCESS.rawValue), thread)
        return errno == 0 ? niceness : nil
    }

    /// Starts the process with no signal blocked.
    ///
    /// Threads of Swift's pool block most signals, and a child would inherit that signal mask.
    private static func runWithAllSignals(_ process: Process) throws {
        var none = sigset_t()
        var before = sigset_t()
        sigemptyset(&none)
        pthread_sigmask(SIG_SETMASK, &none, &before)
        defer { pthread_sigmask(SIG_SETMASK, &before, nil) }
        try process.run()
    }
}
