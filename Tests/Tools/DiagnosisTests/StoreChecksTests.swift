import ClusterInterface
import MetricsModel
import StorageSchema
import Testing

@testable import Diagnosis

@Suite struct StoreChecksTests {
    private let server = DatabaseServer(role: "app", connectionCount: 20, connectionLimit: 97)

    @Test func `an ordinary role with connections left has no problem`() {
        #expect(StoreChecks.problems(server) == [])
    }

    @Test func `roles and connections that will fail are problems`() {
        var server = server
        server.connectionCount = 90
        server.forbiddenTables = ["access_tokens", "blocks"]
        server.canCreatePartitions = false
        server.bypassesRowSecurity = true
        #expect(
            StoreChecks.problems(server).map(\.text) == [
                "The role app may not read access_tokens and blocks.",
                "90 of 97 connections to the database are used.",
                "The owner of the tables may not create others, "
                    + "so the samples of a new week cannot be stored.",
                "The role app is a superuser or has BYPASSRLS, "
                    + "so the database does not separate tenants.",
            ]
        )
    }

    @Test func `an old schema names the command, and the role if it needs another one`() {
        let old = StoreError.schemaMismatch(found: 9, needed: 11)
        #expect(StoreChecks.problem(old, server).remedy == "Run engram migrate.")
        var server = server
        server.canMigrate = false
        #expect(
            StoreChecks.problem(old, server).remedy
                == "Run engram migrate as the owner of the tables, not as app."
        )
        let new = StoreError.schemaMismatch(found: 12, needed: 11)
        #expect(StoreChecks.problem(new, server).severity == .warning)
    }

    @Test func `a missing privilege is told from a database that is away`() {
        let refused = StoreError.unavailable(
            "permission denied for table access_tokens (SQLSTATE 42501)"
        )
        #expect(StoreChecks.problem(refused, server).page == "docs/operation/postgresql.md#roles")
        for cause in ["connection refused", "connection refused."] {
            #expect(
                StoreChecks.problem(.unavailable(cause), nil).text
                    == "The database does not answer: connection refused."
            )
        }
    }

    @Test func `work that nobody does is a problem`() throws {
        var backlog = StoreBacklog()
        #expect(StoreChecks.problems(backlog) == [])
        backlog.unmergedDays = 3
        backlog.firstUnmergedDay = 20_454
        backlog.unremovedBlocks = 1
        let pending = StoreBacklog.Deletion(
            tenant: try TenantID("team-a"),
            number: 7,
            phase: .ordered,
            age: 7_200_000
        )
        backlog.deletions = [pending]
        let found = StoreChecks.problems(backlog)
        #expect(
            found.map(\.text) == [
                "Compaction is behind: blocks of 3 days are not merged, the first is 2026-01-01, "
                    + "and 1 old block should be removed.",
                "Deletion 7 of tenant team-a has not been processed for 2 h.",
            ]
        )
        #expect(found[0].remedy.hasPrefix("No process compacts now."))
        backlog.compactors = ["querier-1:9030"]
        #expect(StoreChecks.problems(backlog)[0].remedy.hasPrefix("querier-1:9030 is at work."))
    }

    @Test func `the worst problem is first, and none is one sentence`() {
        let problems = [Problem.Severity.notice, .critical, .warning].map { severity in
            Problem(severity, "It is \(severity).", remedy: "Do it.", page: "docs/operation/tls.md")
        }
        let diagnosis = Diagnosis(problems)
        #expect(diagnosis.problems.map(\.severity) == [.critical, .warning, .notice])
        #expect(
            diagnosis.text.hasPrefix(
                """
                There are 3 problems, the worst first:

                1. It is critical.
                   Do it.
                   docs/operation/tls.md

                2. It is warning.
                """
            )
        )
        #expect(Diagnosis([], of: "it runs").text == "All is well: it runs.\n")
    }

    @Test func `tables that are much larger than their blocks are reported`() {
        #expect(StoreChecks.problems(StoreSpace(blockSize: 100 << 20, tableSize: 150 << 20)) == [])
        let problems = StoreChecks.problems(StoreSpace(blockSize: 100 << 20, tableSize: 200 << 20))
        #expect(
            problems.map(\.text) == ["The tables of blocks take 200 MiB for 100 MiB of blocks."]
        )
    }
}
