import ClusterInterface
import Logging
import MetricsModel
import Synchronization
import Testing

@testable import Ruling

@Suite(.timeLimit(.minutes(1))) struct ParsedRulesTests {
    /// Runs jobs only when the test asks for it.
    private final class HeldExecutor: TaskExecutor {
        private let jobs = Mutex<[UnownedJob]>([])

        func enqueue(_ job: consuming ExecutorJob) {
            let job = UnownedJob(job)
            jobs.withLock { $0.append(job) }
        }

        /// - Returns: false if no job waits.
        @discardableResult
        func runNext() -> Bool {
            guard let job = jobs.withLock({ $0.isEmpty ? nil : $0.removeFirst() }) else {
                return false
            }
            job.runSynchronously(on: asUnownedTaskExecutor())
            return true
        }
    }

    /// - Parameter seconds: The interval of the group; 0 deletes it.
    private func row(_ tenant: TenantID, _ name: String, seconds: Int) -> RuleGroupRow {
        let document = "{name: \(name), interval: \(seconds)s, rules: [{record: a, expr: b}]}"
        return RuleGroupRow(
            key: RuleGroupKey(tenant: tenant, namespace: "n", name: name),
            version: 1,
            document: seconds == 0 ? "" : document,
            author: "",
            changedAt: 0
        )
    }

    @Test func `a tenant does not wait for the documents of another one`() async throws {
        let (slow, calm, held) = (try TenantID("slow"), try TenantID("calm"), HeldExecutor())
        let rules = ParsedRules(
            executors: { $0 == slow ? held : nil },
            logger: Logger(label: "test")
        )
        rules.add([row(slow, "g", seconds: 10), row(calm, "g", seconds: 10)], isFirstRead: true)
        await rules.wait(for: calm)
        #expect(rules.snapshot.readyGroups.keys.map(\.tenant) == [calm])
        #expect(rules.snapshot.loading == [slow] && rules.takeChange())
        while held.runNext() {}
        await rules.wait(for: slow)
        #expect(rules.snapshot.readyGroups.count == 2 && rules.snapshot.loading.isEmpty)
        #expect(rules.takeChange() && !rules.takeChange())
    }

    @Test func `groups begin although they change faster than they are parsed`() {
        let held = HeldExecutor()
        let rules = ParsedRules(executors: { _ in held }, logger: Logger(label: "test"))
        for step in 1...30 {
            // The first read has two pages, which must take effect together.
            rules.add(
                [row(.anonymous, step == 2 ? "b" : "a", seconds: step)],
                isFirstRead: step <= 2
            )
            held.runNext()
            #expect(rules.snapshot.readyGroups.count != 1 && rules.snapshot.loading == [.anonymous])
        }
        #expect(rules.snapshot.readyGroups.count == 2)
        while held.runNext() {}
    }

    @Test func `the last change of each group wins, however changes and parsing overlap`() async {
        let rules = ParsedRules(executors: { _ in nil }, logger: Logger(label: "test"))
        var intervals: [RuleGroupKey: Int64] = [:]
        for step in 0..<400 {
            let seconds = step.isMultiple(of: 5) ? 0 : step
            let change = row(.anonymous, "g\(step % 3)", seconds: seconds)
            intervals[change.key] = seconds == 0 ? nil : Int64(seconds) * 1000
            rules.add([change], isFirstRead: false)
            await Task.yield()
            guard step.isMultiple(of: 7) else { continue }
            await rules.wait(for: .anonymous)
            #expect(rules.snapshot.groups.compactMapValues(\.interval) == intervals)
        }
    }
}
