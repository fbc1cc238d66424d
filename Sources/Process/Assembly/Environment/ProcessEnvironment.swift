package import ClusterInterface
internal import Machine

/// The resources that the roles of a process get from its machine: time, random numbers, a disk and threads.
///
/// The code in `Assembly` accesses the machine only through this type, so the simulation can run that code on virtual
/// time.
package struct ProcessEnvironment: Sendable {
    package let clock: any ProcessClock
    /// The uptime of ``clock`` as a Swift clock, for roles that measure fractions of a millisecond.
    let timer: any Clock<Duration>
    /// Returns the wall-clock time in seconds, at the full precision of the clock.
    package private(set) var seconds: @Sendable () -> Double
    /// Runs the tasks that belong to no service and no request; nil for the global executor.
    let executor: (any TaskExecutor)?
    package let disk: any ProcessDisk
    package let threads: any ProcessThreads

    package init(
        clock: any ProcessClock,
        timer: any Clock<Duration>,
        executor: (any TaskExecutor)? = nil,
        disk: any ProcessDisk,
        threads: any ProcessThreads
    ) {
        self.clock = clock
        self.timer = timer
        self.executor = executor
        seconds = { Double(clock.wallClock) / 1000 }
        self.disk = disk
        self.threads = threads
    }

    /// The real machine, on which the process keeps its files in a directory.
    package static func machine(directory: String) -> ProcessEnvironment {
        var machine = ProcessEnvironment(
            clock: SystemClock(),
            timer: ContinuousClock(),
            disk: LocalDisk(directory: directory),
            threads: ThreadPools()
        )
        machine.seconds = SystemClock.seconds
        return machine
    }
}
