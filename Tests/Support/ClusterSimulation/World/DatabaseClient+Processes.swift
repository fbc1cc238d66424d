internal import ClusterInterface
internal import HashRing
internal import MetricsModel
internal import StorageSchema

extension DatabaseClient: RoleStore {
    var retention: any RetentionStore { SimulatedRetentionStore(client: self) }
    var objectCatalog: any ObjectCatalog {
        SimulatedObjectCatalog(client: self, plantedBug: plantedBug)
    }

    func readMovedBlocks(from bucket: any ObjectStore) { process.bucket = bucket }

    /// Ignores `age`, because a block of a simulation is stored soon after it ends.
    func totalToMove(endingBy time: Int64, storedFor age: Duration) async throws -> BlockTotal {
        try await perform {
            $0.blocksToMove(endingBy: time).reduce(into: BlockTotal()) { $0.add($1) }
        }
    }

    /// Finds no losses, because a simulated database keeps no totals and is never copied with only some of its blocks.
    func checkCatalog(onlyIfDue: Bool) async throws -> [DataLoss] { [] }

    /// The simulation imports nothing.
    func checkImports(known: Int64) async throws -> Int64 { 0 }

    func clusterID() async throws -> String { try await perform { _ in "simulated" } }

    func wallClock() async throws -> Int64 { try await perform { $0.now } }

    func departedMembers() async throws -> [RingMember] {
        try await perform { database in
            database.departed.sorted { $0.key < $1.key }.map {
                RingMember(
                    instance: $0.key,
                    address: "",
                    zone: $0.value.zone,
                    state: .leaving,
                    tokens: [],
                    heartbeatAge: max(0, database.now - $0.value.at)
                )
            }
        }
    }

    func knownProcesses(heartbeatTimeout: Duration) async throws -> [KnownProcess] {
        guard plantedBug != .leavingWithoutWait else { return [] }
        return try await perform { database in
            let held = database.leases.filter { $0.value.expiresAt > database.now }.keys.sorted()
            return KnownProcess.Role.allCases.flatMap { role in
                held.filter { $0.hasPrefix("\(KnownProcess.leaseTenant.name)/\(role.leasePrefix)") }
                    .map { KnownProcess(role, address: $0, scheme: nil) }
            }
        }
    }

    func beat(distributor: String, timeout: Duration) async throws -> Int {
        try await perform { database in
            database.distributors[distributor] = database.now
            return database.distributors.values.count { $0 >= database.now - timeout.milliseconds }
        }
    }

    func forget(distributor: String) async throws {
        try await perform { $0.distributors[distributor] = nil }
    }
}
