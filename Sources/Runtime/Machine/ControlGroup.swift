internal import Glibc

/// The limits that Linux control groups (cgroup v1 and v2) put on a process.
///
/// The process's own group and each of its ancestors may have a limit, and the smallest limit applies. In a container,
/// only the groups at the bottom of this hierarchy are visible.
package struct ControlGroup: Equatable {
    /// The memory limit in bytes; nil if there is no limit.
    package var memory: Int?
    /// The quota of CPU time, rounded up to whole cores; nil if there is none.
    package var cores: Int?

    /// - Parameter read: Returns the text of a file; nil if there is none.
    package init(read: (String) -> String? = Self.text) {
        func numbers(_ path: String) -> [Int] {
            let words = (read(path) ?? "").split(whereSeparator: \.isWhitespace)
            // Drop "max" and -1, which mean that there is no limit.
            return words.map { Int($0) ?? 0 }.prefix { $0 > 0 }
        }
        let mounts = (read("/proc/self/mountinfo") ?? "").split(separator: "\n").compactMap(
            Mount.init
        )
        let groups = (read("/proc/self/cgroup") ?? "").split(separator: "\n")
        for folder in groups.flatMap({ Self.folders(of: $0, mounts) }) {
            // memory.high counts as a limit, because above it the kernel throttles the process until it is unusable.
            for name in ["memory.max", "memory.high", "memory.limit_in_bytes"] {
                guard let size = numbers("\(folder)/\(name)").first else { continue }
                memory = min(memory ?? size, size)
            }
            let oldQuota =
                numbers(folder + "/cpu.cfs_quota_us") + numbers(folder + "/cpu.cfs_period_us")
            for quota in [numbers(folder + "/cpu.max"), oldQuota] where quota.count == 2 {
                let count = (quota[0] - 1) / quota[1] + 1
                cores = min(cores ?? count, count)
            }
        }
    }

    /// Returns the directories of one control group and of its ancestors.
    ///
    /// - Parameter line: A line of `/proc/self/cgroup`, such as `4:cpu,cpuacct:/a/b`. In cgroup v2, the list of
    ///   controllers in the line is empty.
    private static func folders(of line: Substring, _ mounts: [Mount]) -> [String] {
        let fields = line.split(separator: ":", maxSplits: 2, omittingEmptySubsequences: false)
        guard fields.count == 3 else { return [] }
        let (controllers, path) = (fields[1].split(separator: ","), fields[2].split(separator: "/"))
        return mounts.filter { $0.has(controllers) }.flatMap { mount in
            // If the group is outside the mounted part of the hierarchy, it cannot be read, so only the root of the
            // mount is used.
            let isInside = path.starts(with: mount.root) && !path.contains("..")
            let below = isInside ? Array(path.dropFirst(mount.root.count)) : []
            return (0...below.count).map {
                ([mount.point] + below.prefix($0)).joined(separator: "/")
            }
        }
    }

    /// The text of a small file; nil if it cannot be opened.
    package static func text(of path: String) -> String? {
        guard let file = fopen(path, "re") else { return nil }
        defer { fclose(file) }
        var bytes: [UInt8] = []
        var part = [UInt8](repeating: 0, count: 4096)
        while case let count = Int(fread(&part, 1, 4096, file)), count > 0 {
            bytes += part.prefix(count)
        }
        return String(decoding: bytes, as: UTF8.self)
    }

    /// A mounted control group hierarchy, parsed from a line of `/proc/self/mountinfo`.
    private struct Mount {
        /// The path of the group that is mounted.
        let root: [Substring]
        let point: Substring
        /// The mount options, which name the controllers; nil for version 2.
        private let options: [Substring]?

        init?(_ line: Substring) {
            let fields = line.split(separator: " ")
            guard let dash = fields.firstIndex(of: "-"), dash > 4, dash + 3 < fields.count,
                fields[dash + 1] == "cgroup" || fields[dash + 1] == "cgroup2"
            else { return nil }
            root = fields[3].split(separator: "/")
            point = fields[4]
            options = fields[dash + 1] == "cgroup" ? fields[dash + 3].split(separator: ",") : nil
        }

        func has(_ controllers: [Substring]) -> Bool {
            guard let options else { return controllers.isEmpty }
            return controllers.contains { ($0 == "cpu" || $0 == "memory") && options.contains($0) }
        }
    }
}
