import ClusterInterface
import Compaction
import Foundation
import HashRing
import LocalFiles
import MetricsModel
import PostgresStorage
import StorageSchema
import Synchronization
import TestSupport
import Testing

@testable import Assembly
@testable import Ingestion

/// An ingester's `FlushKeeper` and a querier's `StoreFollower` on a real database that is replaced by an earlier copy.
@Suite(
    .serialized,
    .enabled(if: ThrowawayPostgres.unavailableReason == nil, "PostgreSQL is not installed")
)
final class RestoredDatabaseTests {
    /// The server that all tests share; they run one at a time, because one of them restarts it.
    private static let server = Result { try ThrowawayPostgres.start(settings: ["fsync=off"]) }

    private let postgres: ThrowawayPostgres
    private let url: String
    private let store: PostgresStore
    private let directory = NSTemporaryDirectory() + "engram-flushed-\(UUID().uuidString)"
    private let workers = WorkerThreads(count: 1)
    private let uptime = Uptime()

    init() async throws {
        postgres = try Self.server.get()
        url = try postgres.freshDatabase()
        var settings = PostgresSettings()
        // A stall of some seconds must not count as an outage.
        settings.maximumWait = .seconds(60)
        settings.connectTimeout = .seconds(60)
        settings.answerTimeout = .seconds(60)
        store = try PostgresStore(url: url, settings: settings)
        try await store.migrate()
        let member = RingMember(
            instance: "a",
            address: "a:1",
            zone: "",
            state: .active,
            tokens: [1]
        )
        _ = try await store.register(member)
    }

    deinit { try? FileManager.default.removeItem(atPath: directory) }

    private var name: Substring { url.split(separator: "/").last ?? "" }

    private func backUp() throws {
        try postgres.queryAsSuperuser(
            "select pg_terminate_backend(pid, 30000) from pg_stat_activity where datname = '\(name)'"
        )
        try postgres.queryAsSuperuser(
            "create database \(name)_backup template \(name) owner engram"
        )
    }

    private func restore() throws {
        try postgres.queryAsSuperuser("drop database \(name) with (force)")
        try postgres.queryAsSuperuser("alter database \(name)_backup rename to \(name)")
    }

    /// Returns a new keeper on the same directory, as after a restart of the ingester.
    private func keeper(
        keeping duration: Int64 = 900_000,
        on other: (any WorkerPool)? = nil
    ) throws -> FlushKeeper {
        var settings = FlushKeeper.Settings()
        settings.duration = duration
        return try FlushKeeper(
            settings: settings,
            instance: "a",
            store: store,
            history: store,
            losses: store,
            archive: FlushDirectory(path: directory),
            workers: other ?? workers
        )
    }

    private func follower(timeout: Int64 = 3_600_000) -> (StoreFollower, any BlockStore) {
        let follower = StoreFollower(history: store, losses: store, timeout: timeout) { [uptime] in
            uptime.now.load(ordering: .relaxed)
        }
        let blocks = follower.guarding(store) { [uptime] _ in
            uptime.now.add(1000, ordering: .relaxed)
        }
        return (follower, blocks)
    }

    private static func block(_ number: Int64) -> NewBlock {
        let start = 1_767_000_000_000 + number * 10
        let record = BlockRecord(
            tenant: .anonymous,
            id: BlockID(high: 0, low: UInt64(number)),
            range: TimeRange(start: start, end: start + 10),
            level: 0,
            seriesCount: 1,
            sampleCount: 1,
            size: 1,
            directory: 0..<1
        )
        return NewBlock(record: record, metrics: [], body: [UInt8(number)])
    }

    private func numbers(in blocks: any BlockStore) async throws -> [UInt64] {
        try await blocks.blocks(of: .anonymous, overlapping: .all).map(\.id.low)
    }

    @Test(arguments: [false, true])
    func `lost blocks are stored again, and until then queries do not use the catalog`(
        restarting: Bool
    ) async throws {
        var keeper = try keeper()
        let (follower, guarded) = follower()
        _ = try await keeper.check()
        _ = try await keeper.publish(Self.block(1))
        _ = try await keeper.check()
        try backUp()
        _ = try await keeper.publish(Self.block(2))
        _ = try await keeper.check()
        _ = try await follower.look()
        // `keeper.check()` is not called between this block's commit and the restore. So the keeper has no receipt for
        // the block, that is, no `StoreMark` that was made after the commit.
        _ = try await keeper.publish(Self.block(3))
        try restore()

        #expect(try await follower.look().lostMark != nil)
        let error = await #expect(throws: StoreError.self) { try await self.numbers(in: guarded) }
        #expect(error?.refusal?.hasSuffix("again yet: a") == true)
        if restarting { keeper = try self.keeper() }
        let report = try await keeper.check()
        #expect(report.wentBack && report.blocksStoredAgain == 2 && report.losses.isEmpty)
        #expect(try await follower.look().status.wentBackAt != nil)
        #expect(try await numbers(in: guarded) == [1, 2, 3])
        #expect(try await store.read(Self.block(3).record, ranges: [0..<1]) == [[3]])
        #expect(try await store.unacknowledgedLosses().isEmpty)
        #expect(try await keeper.check().wentBack == false)
        await store.close()
    }

    @Test func `a retention waits again once the loss of commits is noticed`() async throws {
        let (follower, _) = follower()
        var short = RetentionPolicy(period: 86_400_000)
        _ = try await store.retention.record(short, of: .anonymous)
        short.changeDelay = 86_400_000
        try backUp()
        _ = try await keeper().check()
        _ = try await store.retention.record(.forever, of: .anonymous)
        _ = try await follower.look()
        try restore()
        #expect(try await follower.look().lostMark != nil)
        let history = try await store.retention.record(short, of: .anonymous)
        #expect(try history.holdingBack(short) { _ in [] }.map(\.policy) == [.forever])
        await store.close()
    }

    @Test(arguments: [3, 100])
    func `a command waits up to five seconds for the checks of ingesters`(needed: Int) async throws
    {
        _ = try await store.status(advancing: .always)
        try backUp()
        try restore()
        var pauses = 0
        try await store.waitForChecks { _ in
            pauses += 1
            guard pauses == needed, let term = store.currentTerm else { return }
            try await store.noteChecked("a", in: term, isComplete: true)
        }
        #expect(pauses == min(needed, 20))
        await store.close()
    }

    @Test func `no block expires before the process has checked for lost commits`() async throws {
        let follower = StoreFollower(history: store, losses: store, timeout: 3_600_000) {
            [uptime] in
            uptime.now.add(1000, ordering: .relaxed).newValue
        }
        let (short, block) = (RetentionPolicy(period: 86_400_000), Self.block(1))
        _ = try await store.retention.record(short, of: .anonymous)
        _ = try await store.publish(block)
        try backUp()
        _ = try await follower.look()
        try restore()
        var support = RetentionSupport.parsing(store: store.retention) { _, _ in }
        support.follower = follower
        let now = block.record.range.end + 2 * 86_400_000
        let compactor = Compactor(
            settings: CompactionSettings(),
            store: store,
            workers: workers,
            retention: Retention(policy: { _ in short }, now: { now }),
            retentionSupport: support,
            deletions: nil,
            now: { now },
            onEvent: { _ in }
        )
        let early = try await compactor.runPass()
        #expect(early.expired == 0)
        #expect(early.failures.contains { $0.contains("whether commits were lost") })
        _ = try await follower.look()
        // This policy has no change delay.
        #expect(try await compactor.runPass().expired == 1)
        await store.close()
    }

    @Test func `a process that has not looked at a new term does not use its catalog`() async throws
    {
        let (follower, guarded) = follower()
        try backUp()
        _ = try await store.publish(Self.block(1))
        _ = try await follower.look()
        try restore()
        let error = await #expect(throws: StoreError.self) { try await self.numbers(in: guarded) }
        #expect(error.map { "\($0)" }?.hasSuffix("whether commits were lost") == true)
        await store.close()
    }

    @Test func `queries go on with a warning if the database refuses to tell its history`()
        async throws
    {
        let (follower, guarded) = follower()
        _ = try await store.publish(Self.block(1))
        _ = try postgres.query("revoke select on unchecked_ingesters from engram", url: url)
        let error = await #expect(throws: (any Error).self) { try await follower.look() }
        #expect(error.map { "\($0)" }?.contains("unchecked_ingesters") == true)
        #expect(try await numbers(in: guarded) == [1])
        #expect(follower.warning?.contains("lost commits: ") == true)

        let revision = follower.revision
        _ = try postgres.query("grant select on unchecked_ingesters to engram", url: url)
        _ = try await follower.look()
        #expect(follower.warning == nil && follower.revision != revision)
        await store.close()
    }

    @Test(arguments: [false, true])
    func
        `an ingester whose registration is lost is awaited from the time of the backup or its joining`(
            isJoiningKnown: Bool
        ) async throws
    {
        let reached = try await store.status(advancing: .always).mark.progress
        try backUp()
        try restore()
        let (joinedAt, margin) = (reached + 5000, LostRegistration.margin)
        try await store.noteLost(
            [("a", false), ("b", true)].map {
                LostRegistration(
                    instance: $0,
                    epoch: 3,
                    isAwaited: $1,
                    joinedAt: isJoiningKnown ? joinedAt : 0,
                    seenAt: joinedAt
                )
            }
        )
        let unchecked = try await store.status(advancing: .never).unchecked
        #expect(unchecked.map(\.instance) == ["a", "b"] && unchecked.allSatisfy(\.wentBack))
        #expect(
            unchecked.map(\.reached) == [reached, isJoiningKnown ? joinedAt + margin : reached]
        )
        #expect(unchecked.last?.range.start == reached)
        #expect(try await store.awaitedIngesters() == ["a", "b"])
        #expect(try await store.epochs(of: ["a", "b", "c"]) == ["a": 3, "b": 3])
        #expect(try await store.departedMembers().map(\.instance) == ["b"])
        await store.close()
    }

    @Test func `a heartbeat stores the tokens again that the database has lost`() async throws {
        var member = try await store.register(
            RingMember(instance: "b", address: "b:1", zone: "", state: .pending, tokens: [])
        )
        try backUp()
        (member.state, member.tokens) = (.active, [7, 8])
        try await store.heartbeat(member)
        try restore()
        try await store.heartbeat(member)
        let other = try PostgresStore(url: url, settings: PostgresSettings())
        #expect(try await other.members().last?.tokens == [7, 8])
        await other.close()
        await store.close()
    }

    @Test func `a restart of the database is no loss, even if an ingester is away`() async throws {
        let keeper = try keeper()
        let (follower, guarded) = follower(timeout: 0)
        _ = try await keeper.check()
        _ = try await keeper.publish(Self.block(1))
        _ = try await follower.look()
        postgres.stopImmediately()
        try postgres.startAgain()
        let report = try await follower.look()
        #expect(report.isNewTerm && report.lostMark == nil && report.givenUp.isEmpty)
        #expect(follower.warning == nil)
        #expect(try await numbers(in: guarded) == [1])
        #expect(try await keeper.check().wentBack == false)
        #expect(try await follower.look().status.unchecked.isEmpty)
        await store.close()
    }

    @Test func `without a timeline each new term counts as a failover`() async throws {
        _ = try postgres.query(
            "revoke execute on function pg_control_system() from public",
            url: url.replacing("//engram@", with: "//postgres@")
        )
        // Open connections have already read PostgreSQL's timeline ID. `backUp()` closes them, and new connections can
        // no longer read that ID.
        try backUp()
        try restore()
        _ = try await keeper().check()
        try backUp()
        let lost = try await store.order(["a"], of: .anonymous, in: .all)
        try restore()
        #expect(try await store.order(["b"], of: .anonymous, in: .all).number > lost.number)
        let (follower, _) = follower()
        _ = try await follower.look()
        #expect(follower.warning?.hasSuffix("their blocks yet: a") == true)
        await store.close()
    }

    /// Flushes a block, and simulates a failover.
    ///
    /// The database is replaced by a copy that is on another timeline. The copy has reached every `StoreMark` made so
    /// far, so the marks do not show whether the block was lost.
    private func failOver(losingBlock: Bool) async throws {
        let keeper = try keeper()
        _ = try await keeper.check()
        _ = try postgres.query("update store_terms set timeline = timeline + 1", url: url)
        if losingBlock { try backUp() }
        _ = try await keeper.publish(Self.block(1))
        if !losingBlock { try backUp() }
        try restore()
    }

    @Test(arguments: [false, true])
    func `after a failover queries warn of an absent ingester until it returns`(
        losingBlock: Bool
    ) async throws {
        let (follower, guarded) = follower(timeout: 0)
        try await failOver(losingBlock: losingBlock)
        _ = try await follower.look()
        #expect(try await numbers(in: guarded).isEmpty == losingBlock)
        #expect(follower.warning?.hasSuffix("their blocks yet: a") == true)

        // The warning persists into the next term.
        try backUp()
        try restore()
        #expect(try await follower.look().isNewTerm)
        #expect(follower.warning?.hasSuffix("their blocks yet: a") == true)

        _ = try await keeper().check()
        _ = try await follower.look()
        #expect(try await numbers(in: guarded) == [1])
        #expect(follower.warning == nil)

        // The ingester has checked its blocks since the failover, so a further term does not bring the warning back.
        try backUp()
        try restore()
        _ = try await follower.look()
        #expect(follower.warning == nil)
        #expect(try await store.unacknowledgedLosses().isEmpty)
        await store.close()
    }

    @Test(arguments: [false, true])
    func `after a failover an ingester that is removed or has a new disk is a loss`(
        hasNewDisk: Bool
    ) async throws {
        let (follower, _) = follower(timeout: 0)
        try await failOver(losingBlock: true)
        #expect(try await follower.look().givenUp.isEmpty)
        if hasNewDisk {
            try FileManager.default.removeItem(atPath: directory)
            _ = try await keeper().check()
        } else {
            for member in try await store.members() { try await store.unregister(member) }
        }
        #expect(try await follower.look().givenUp.map(\.instance) == ["a"])
        #expect(try await store.unacknowledgedLosses().map(\.tenant) == [nil])
        #expect(follower.warning == nil)
        await store.close()
    }

    @Test func `blocks that are no longer kept are a loss with tenant and times`() async throws {
        let keeper = try keeper(keeping: 0)
        _ = try await keeper.check()
        for number: Int64 in 1...3 {
            _ = try await keeper.publish(Self.block(number))
            _ = try await keeper.check()
            if number == 1 { try backUp() }
        }
        try restore()
        #expect(try await self.keeper(keeping: 0).check().losses.count == 1)
        let losses = try await store.unacknowledgedLosses()
        #expect(losses.map(\.tenant) == [.anonymous])
        #expect(
            losses.map(\.range) == [Self.block(2).record.range.union(Self.block(3).record.range)]
        )
        await store.close()
    }

    @Test func `notes that are saved during a flush that keeps nothing do not vouch for it`()
        async throws
    {
        let held = HeldWorkers()
        let keeper = try keeper(keeping: 0, on: held)
        let check = Task { try await keeper.check() }
        try await eventually { held.isHolding }
        let isPublished = Mutex(false)
        let flush = Task { @Sendable in
            _ = try await keeper.publish(Self.block(1))
            isPublished.withLock { $0 = true }
        }
        try await eventually {
            keeper.changingNotes.waitingCount == 1 || isPublished.withLock { $0 }
        }
        held.release()
        _ = try await check.value
        try await flush.value
        #expect(try FlushDirectory(path: directory).load().notes.completeSince == nil)
        await store.close()
    }

    @Test(arguments: [false, true])
    func `an ingester that is silent or has a new disk is a loss of all tenants`(
        hasNewDisk: Bool
    ) async throws {
        let keeper = try keeper()
        let (follower, guarded) = follower(timeout: hasNewDisk ? 3_600_000 : 0)
        _ = try await keeper.check()
        // In the backup, the ingester's last heartbeat is an hour old.
        _ = try postgres.query(
            "update ring_members set heartbeat_at = now() - interval '1 hour'",
            url: url
        )
        try backUp()
        _ = try await keeper.publish(Self.block(1))
        _ = try await keeper.check()
        _ = try await follower.look()
        try restore()
        if hasNewDisk {
            try FileManager.default.removeItem(atPath: directory)
            _ = try await self.keeper().check()
        }
        #expect(try await follower.look().givenUp.map(\.instance) == ["a"])
        #expect(try await store.unacknowledgedLosses().map(\.tenant) == [nil])
        #expect(try await numbers(in: guarded).isEmpty)
        await store.close()
    }

    @Test func `an ingester with an older copy of its disk does not vouch for its flushes`()
        async throws
    {
        let keeper = try keeper()
        let (follower, _) = follower()
        _ = try await keeper.check()
        try backUp()
        // The copy does not have this block.
        _ = try await store.publish(Self.block(1))
        _ = try await store.status(advancing: .always)
        _ = try await follower.look()
        try restore()
        let restarted = try self.keeper()
        restarted.doubtPast()
        _ = try await restarted.check()
        #expect(try await follower.look().givenUp.map(\.instance) == ["a"])
        await store.close()
    }

    @Test func `a lost deletion is repeated, unless an operator has restored the database`()
        async throws
    {
        let keeper = try keeper()
        let old = try await store.order(["old"], of: .anonymous, in: TimeRange(start: 0, end: 1))
        #expect(try await store.advance(old, to: .done))
        _ = try await keeper.check()
        try backUp()
        let lost = try await store.order(["up"], of: .anonymous, in: .all)
        _ = try await keeper.publish(Self.block(1))
        _ = try await keeper.check()
        try restore()

        #expect(try await keeper.check().deletionsOrderedAgain.map(\.selectors) == [["up"]])
        let repeated = try #require(try await store.deletions(of: .anonymous, limit: 1).first)
        let block = try #require(try await store.blocks(of: .anonymous, overlapping: .all).first)
        #expect(
            repeated.selectors == ["up"] && repeated.number > max(lost.number, block.deletionsSeen)
        )
        #expect(try await store.orderAgain(lost) == false)
        #expect(try await store.unacknowledgedLosses().map(\.cause) == [.deletionRepeated])

        #expect(try await store.acceptAsRestored() == 1)
        #expect(try await store.unacknowledgedLosses().map(\.cause) == [.deletionRepeated])
        #expect(try await store.orderAgain(lost) == false)
        #expect(try await store.deletions(of: .anonymous, limit: 9).map(\.selectors) == [["old"]])
        await store.close()
    }

    /// Exceeds the ingester's limits on deletion requests, either by size or by number.
    ///
    /// The ingester reads all 5 large requests, but cannot keep them all. It cannot even read all 1,001 small ones.
    @Test(arguments: [(count: 5, size: 1_000_000), (count: 1001, size: 1)])
    func `a lost deletion that the ingester had no room for is a loss`(
        count: Int,
        size: Int
    ) async throws {
        let keeper = try keeper()
        _ = try await keeper.check()
        try backUp()
        for start in 0..<Int64(count) {
            let selector = String(repeating: "m", count: size)
            let range = TimeRange(start: start, end: start + 1)
            _ = try await store.order([selector], of: .anonymous, in: range)
        }
        _ = try await store.status(advancing: .always)
        _ = try await keeper.check()
        try restore()

        let report = try await keeper.check()
        #expect(report.deletionsOrderedAgain.count == count - 1)
        let missing = Set(0..<Int64(count)).subtracting(
            report.deletionsOrderedAgain.map(\.range.start)
        )
        let start = try #require(missing.first)
        let range = TimeRange(start: start, end: start + 1)
        let losses = try await store.unacknowledgedLosses().filter { $0.cause == .databaseWentBack }
        #expect(losses.contains { $0.affects(.anonymous, in: range) })
        await store.close()
    }

    @Test func `a deletion that becomes pending again is a possible loss`() async throws {
        let keeper = try keeper()
        let range = TimeRange(start: 5, end: 9)
        // An acknowledged loss from an earlier failover must not hide the new loss.
        try await store.record(DataLoss(repeatingDeletionOf: .anonymous, in: .all))
        #expect(try await store.acknowledge(loss: try await store.allLosses()[0].number))
        let deletion = try await store.order(["up"], of: .anonymous, in: range)
        _ = try await keeper.check()
        try backUp()
        #expect(try await store.advance(deletion, to: .done))
        _ = try await keeper.publish(Self.block(1))
        _ = try await keeper.check()
        try restore()
        #expect(try await keeper.check().deletionsOrderedAgain.isEmpty)
        #expect(try await store.acceptAsRestored() == 0)
        let losses = try await store.unacknowledgedLosses()
        #expect(losses.map(\.range) == [range] && losses.map(\.cause) == [.deletionRepeated])
        await store.close()
    }

    @Test(
        arguments: [(false, false, []), (true, false, [5]), (false, true, [1, 5])]
            as [(Bool, Bool, [Int64])]
    )
    func `a finished deletion is a possible loss if a block that comes back has not seen it`(
        isRecent: Bool,
        followsPending: Bool,
        starts: [Int64]
    ) async throws {
        let keeper = try keeper()
        _ = try await keeper.check()
        if followsPending {
            _ = try await store.order(["old"], of: .anonymous, in: TimeRange(start: 1, end: 2))
        }
        let deletion = try await store.order(
            ["up"],
            of: .anonymous,
            in: TimeRange(start: 5, end: 9)
        )
        #expect(try await store.advance(deletion, to: .done))
        if !isRecent {
            _ = try await keeper.publish(Self.block(1))
            _ = try await keeper.check()
        }
        try backUp()
        _ = try await keeper.publish(Self.block(2))
        _ = try await keeper.check()
        try restore()
        _ = try await keeper.check()
        #expect(try await store.unacknowledgedLosses().map(\.range.start) == starts)
        await store.close()
    }

    @Test func `a deletion that was processed before a block came back applies to it`() async throws
    {
        let keeper = try keeper()
        _ = try await keeper.check()
        try backUp()
        _ = try await keeper.publish(Self.block(1))
        try restore()
        let deletion = try await store.order([], of: .anonymous, in: .all)
        #expect(try await store.advance(deletion, to: .done))
        #expect(try await keeper.check().blocksStoredAgain == 1)
        let inForce = try await store.deletionsInForce(of: .anonymous, overlapping: .all)
        #expect(inForce.map(\.number) == [deletion.number])
        await store.close()
    }

    @Test(arguments: [false, true])
    func `a deletion that reuses a lost number applies to a block that comes back`(
        isProcessed: Bool
    ) async throws {
        let keeper = try keeper()
        _ = try await keeper.check()
        try backUp()
        let lost = try await store.order(["up"], of: .anonymous, in: .all)
        #expect(try await store.advance(lost, to: .done))
        _ = try await keeper.check()
        _ = try await keeper.publish(Self.block(1))
        try restore()
        let deletion = try await store.order(["new"], of: .anonymous, in: .all)
        try #require(deletion.number == lost.number)
        if isProcessed { #expect(try await store.advance(deletion, to: .done)) }
        #expect(try await keeper.check().blocksStoredAgain == 1)
        let blocks = try await store.blocks(of: .anonymous, overlapping: .all)
        #expect(blocks.map(\.deletionsSeen) == [deletion.number - 1])
        let inForce = try await store.deletionsInForce(of: .anonymous, overlapping: .all)
        #expect(inForce.map(\.selectors) == [["new"], ["up"]])
        await store.close()
    }

    /// Moves the current term's progress a day ahead, as if the database's clock had been a day fast and was then
    /// corrected.
    private func moveProgressAhead() async throws {
        let term = try await store.status(advancing: .always).mark.term
        _ = try postgres.query(
            "update store_terms set progress = progress + 86400000 where term = '\(term)'",
            url: url
        )
    }

    @Test(arguments: [false, true])
    func `a new disk is a loss after the clock of the database was ahead`(
        isInEarlierTerm: Bool
    )
        async throws
    {
        let keeper = try keeper()
        let (follower, _) = follower()
        _ = try await keeper.check()
        try await moveProgressAhead()
        if isInEarlierTerm {
            try backUp()
            try restore()
            _ = try await keeper.check()
        }
        try backUp()
        _ = try await keeper.publish(Self.block(1))
        _ = try await keeper.check()
        _ = try await follower.look()
        try FileManager.default.removeItem(atPath: directory)
        // The ingester starts on its new disk before the restore, but that disk lacks the block that the restore loses.
        if isInEarlierTerm { _ = try await self.keeper().check() }
        try restore()
        _ = try await self.keeper().check()
        #expect(try await follower.look().givenUp.map(\.instance) == ["a"])
        #expect(try await store.unacknowledgedLosses().map(\.tenant) == [nil])
        await store.close()
    }

    @Test func `a lost deletion is repeated after the clock of the database was ahead`()
        async throws
    {
        let keeper = try keeper()
        try await moveProgressAhead()
        _ = try await keeper.check()
        try backUp()
        _ = try await store.order(["up"], of: .anonymous, in: .all)
        for _ in 0..<2 { _ = try await keeper.check() }
        try restore()
        #expect(try await keeper.check().deletionsOrderedAgain.map(\.selectors) == [["up"]])
        await store.close()
    }

    @Test func `a deletion during a recovery is a possible loss after the clock was ahead`()
        async throws
    {
        try await moveProgressAhead()
        try backUp()
        try restore()
        let range = TimeRange(start: 5, end: 9)
        let deletion = try await store.order(["up"], of: .anonymous, in: range)
        #expect(try await store.advance(deletion, to: .done))
        try await store.noteWentBack()
        #expect(try await store.unacknowledgedLosses().map(\.range) == [range])
        await store.close()
    }

    @Test func `the wait for an ingester ends after the clock of the database was ahead`()
        async throws
    {
        let (follower, _) = follower()
        _ = try await store.status(advancing: .always)
        try backUp()
        try restore()
        try await store.noteWentBack()
        #expect(try await follower.look().givenUp.isEmpty)
        _ = try postgres.query("update unchecked_ingesters set since = since + 86400000", url: url)
        #expect(try await follower.look().givenUp.map(\.instance) == ["a"])
        await store.close()
    }

    private final class Uptime: Sendable {
        let now = Atomic<Int64>(0)
    }
}

/// Holds back the first piece of work until ``release()``.
private final class HeldWorkers: WorkerPool {
    private let hasBegun = Mutex(false)
    private let released = AsyncStream.makeStream(of: Void.self)

    var isHolding: Bool { hasBegun.withLock { $0 } }

    func release() { released.continuation.finish() }

    func run<Value: Sendable>(_ work: @escaping @Sendable () throws -> Value) async throws -> Value
    {
        if !hasBegun.withLock({ exchange(&$0, with: true) }) {
            for await _ in released.stream {}
        }
        return try work()
    }
}
