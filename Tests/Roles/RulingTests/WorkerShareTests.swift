import ClusterInterface
import MetricsModel
import Ruling
import Testing

@Suite struct WorkerShareTests {
    private func lease(_ name: String, epoch: Int64 = 1) -> Lease {
        Lease(tenant: RuleLeases.tenant, name: RuleLeases.prefix + name, epoch: epoch)
    }

    /// Returns a worker that holds the first `own` partitions, and the list of all leases in the store.
    private func worker(
        own: Int,
        others: Int = 0,
        free: Int = 0
    ) -> (worker: WorkerShare, all: [Lease]) {
        var worker = WorkerShare(worker: "me")
        let mine = [lease("workers/me")] + (0..<own).map { lease("partitions/\($0)") }
        for lease in mine { worker.acquired(lease, asked: 0) }
        let theirs = (own..<HeldPartition.count - free).map { lease("partitions/\($0)", epoch: 2) }
        return (worker, mine + theirs + (0..<others).map { lease("workers/\($0)") })
    }

    @Test(arguments: [
        (own: 0, others: 0, free: 64, acquired: 64, released: 0),
        (own: 64, others: 0, free: 0, acquired: 0, released: 0),
        // Another worker is new.
        (own: 64, others: 1, free: 0, acquired: 0, released: 32),
        (own: 0, others: 1, free: 0, acquired: 0, released: 0),
        (own: 0, others: 1, free: 32, acquired: 32, released: 0),
        // The other worker has died.
        (own: 32, others: 0, free: 32, acquired: 32, released: 0),
        (own: 22, others: 2, free: 0, acquired: 0, released: 0),
        (own: 21, others: 2, free: 2, acquired: 1, released: 0),
        (own: 1, others: 99, free: 3, acquired: 0, released: 0),
    ])
    func `workers share the partitions equally`(
        own: Int,
        others: Int,
        free: Int,
        acquired: Int,
        released: Int
    ) {
        var (worker, all) = worker(own: own, others: others, free: free)
        let effects = worker.renewed(all, asked: 0)
        let releases = effects.count { if case .release = $0 { true } else { false } }
        #expect(effects.count - releases == acquired && releases == released)
    }

    @Test func `a new worker first shows that it is there`() {
        var worker = WorkerShare(worker: "me")
        #expect(worker.renewed([], asked: 0).first == .acquire("rules/workers/me"))
    }

    @Test func `without a renewal a worker stops before its lease ends`() throws {
        var (worker, all) = worker(own: 64)
        let partition = try #require(worker.partitions.first)
        _ = worker.renewed(all, asked: 100_000)
        let end = 100_000 + WorkerShare.leaseDuration
        #expect(
            worker.mayBegin(partition, at: end - 5001) && worker.mayWrite(partition, at: end - 5001)
        )
        #expect(!worker.mayBegin(partition, at: end - 5000))
        #expect(!worker.mayWrite(partition, at: end - 5000))
        // The store was unavailable to all workers, so no other worker has taken the leases, and this one continues.
        #expect(worker.renewed(all, asked: 200_000).isEmpty)
        #expect(worker.mayBegin(partition, at: 200_000))
    }

    @Test func `while the store is away a worker goes on, and afterwards it lets others renew`()
        throws
    {
        var (worker, all) = worker(own: 32, free: 32)
        let partition = try #require(worker.partitions.first)
        worker.rest(at: 0)
        worker.failed(at: 60_000)
        #expect(!worker.mayBegin(partition, at: 60_000))
        for time in stride(from: 65_000, to: 900_000, by: 30_000) as StrideTo<Int64> {
            worker.failed(at: time)
            #expect(worker.mayBegin(partition, at: time + 30_000))
        }
        let counts = (0..<4).map { worker.renewed(all, asked: 900_000 + 5000 * $0).count }
        #expect(counts == [0, 0, 0, 32])
    }

    @Test func `a partition that is given away finishes what has begun`() throws {
        var (worker, all) = worker(own: 64, others: 1)
        guard case .release(let partition) = worker.renewed(all, asked: 0).last else {
            Issue.record("nothing is released")
            return
        }
        #expect(!worker.mayBegin(partition, at: 1) && worker.mayWrite(partition, at: 1))
        // The other worker has gone again.
        _ = worker.renewed(all.filter { $0 != lease("workers/0") }, asked: 2)
        #expect(worker.mayBegin(partition, at: 3))
        worker.lost(partition)
        #expect(!worker.mayWrite(partition, at: 3) && worker.partitions.count == 63)
    }

    @Test func `a partition that another worker has acquired is lost`() {
        var (worker, all) = worker(own: 2, others: 31)
        let lost = HeldPartition(number: 1, lease: lease("partitions/1"))
        all = all.map { $0 == lost.lease ? lease("partitions/1", epoch: 9) : $0 }
        #expect(worker.renewed(all, asked: 0).isEmpty)
        #expect(worker.partitions.map(\.number) == [0] && !worker.mayWrite(lost, at: 0))
    }
}
