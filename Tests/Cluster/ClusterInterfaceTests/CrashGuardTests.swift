import ClusterInterface
import Synchronization
import Testing

@Suite struct CrashGuardTests {
    /// The disk and the clock of a machine whose processes die.
    private final class Machine: Sendable {
        let file = Mutex<String?>(nil)
        let now = Atomic<Int64>(0)

        func start() -> CrashGuard {
            CrashGuard(
                text: file.withLock { $0 },
                now: { self.now.load(ordering: .relaxed) },
                save: { text in self.file.withLock { $0 = text } }
            )
        }

        /// Simulates a process that dies while it runs the work called `name`.
        ///
        /// The work itself succeeds. Afterwards, the crash guard's `file` is reset to the content that it had while the
        /// work was running, which is what a crash would leave behind.
        func die(during name: String) async throws {
            let left = try await start().run(name) { file.withLock { $0 } }
            file.withLock { $0 = left }
        }
    }

    @Test
    func `work is set aside after the second death, for twice as long after each further one`()
        async throws
    {
        let machine = Machine()
        try await machine.die(during: "flush")
        for wait: Int64 in [600_000, 1_200_000, 2_400_000] {
            try await machine.die(during: "flush")
            let process = machine.start()
            machine.now.add(wait - 1, ordering: .relaxed)
            await #expect(throws: CrashGuard.Quarantined.self) { try await process.run("flush") {} }
            #expect(try await process.run("other") { 1 } == 1)
            machine.now.add(1, ordering: .relaxed)
        }
        try await machine.start().run("flush") {}
        #expect(machine.file.withLock { $0 } == nil)
    }

    @Test func `work that fails is no death, and a damaged file sets nothing aside`() async throws {
        let machine = Machine()
        machine.file.withLock { $0 = "flush\t-1\trunning\t0\n\u{0}\n\t\t" }
        for _ in 0..<3 {
            await #expect(throws: CancellationError.self) {
                try await machine.start().run("flush") { throw CancellationError() }
            }
        }
        #expect(machine.file.withLock { $0 } == nil)
    }
}
