internal import Assembly
internal import ClusterInterface
internal import LocalFiles

/// A simulated disk as one process uses it; a dead process changes nothing.
struct MountedDisk: ProcessDisk {
    let disk: SimulatedDisk
    let process: SimulatedProcess
    let plantedBug: PlantedBug?

    func openLog(sync: FileLog.Sync, queueSize: Int) -> any ReplayableLog {
        SimulatedLog(disk, of: process, plantedBug: plantedBug)
    }

    func openLogIdentity(hasSegments: Bool) -> any LogIdentity {
        let new = ("\(process.name)-\(process.startedAt)", LogIdentityFile.State(isComplete: false))
        let (id, state) = (hasSegments ? disk.identity : nil) ?? new
        disk.identity = (id, state)
        return Identity(mount: self, id: id, initial: state)
    }

    func openFlushArchive() -> any FlushArchive { SimulatedArchive(disk: disk, process: process) }

    func openBlockCache(size: Int) -> (any BlockBytesCache)? { nil }

    func text(of name: String) -> String? {
        plantedBug == .nameNotOnDisk && name == "instance" ? nil : disk.texts[name]
    }

    func setText(_ text: String?, of name: String) throws {
        try requireWritable(needsRoom: text?.isEmpty == false)
        disk.texts[name] = text
    }

    func syncTexts() throws { try requireWritable(needsRoom: false) }

    private func requireWritable(needsRoom: Bool) throws {
        guard process.isAlive, !(needsRoom && disk.isFull) else {
            throw LogFailure(reason: "cannot write")
        }
    }

    private struct Identity: LogIdentity {
        let mount: MountedDisk
        let id: String
        let initial: LogIdentityFile.State

        var state: LogIdentityFile.State { mount.disk.identity?.state ?? initial }

        func save(_ change: (inout LogIdentityFile.State) -> Void) throws {
            try mount.requireWritable(needsRoom: true)
            var state = state
            change(&state)
            if mount.plantedBug == .snapshotVouches { state.stamp = 0 }
            mount.disk.identity = (id, state)
        }
    }
}
