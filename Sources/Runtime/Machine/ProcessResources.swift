internal import Glibc

/// The cores and the memory that a process may use.
package struct ProcessResources: Sendable, Equatable {
    /// The number of cores; at least 1.
    package var cores: Int
    /// The memory in bytes.
    package var memory: Int

    package init(cores: Int, memory: Int) {
        self.cores = cores
        self.memory = memory
    }

    /// The machine's cores and memory, capped by control groups and the CPU affinity.
    package static let system: Self = {
        let group = ControlGroup()
        let processors = max(1, Int(sysconf(Int32(_SC_NPROCESSORS_ONLN))))
        let affinity = ControlGroup.text(of: "/proc/self/status").flatMap(allowedCores)
        let machine = Int(sysconf(Int32(_SC_PHYS_PAGES))) * Int(sysconf(Int32(_SC_PAGESIZE)))
        return Self(
            cores: min(processors, affinity ?? .max, group.cores ?? .max),
            memory: min(machine, group.memory ?? .max)
        )
    }()

    /// The number of cores in the affinity mask.
    ///
    /// - Parameter status: The text of `/proc/self/status`.
    package static func allowedCores(in status: String) -> Int? {
        let name = "Cpus_allowed:"
        let line = status.split(separator: "\n").first { $0.hasPrefix(name) }
        let digits = line?.dropFirst(name.count).compactMap(\.hexDigitValue) ?? []
        let count = digits.reduce(0) { $0 + $1.nonzeroBitCount }
        return count > 0 ? count : nil
    }
}
