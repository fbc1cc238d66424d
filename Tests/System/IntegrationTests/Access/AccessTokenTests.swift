import Foundation
import MetricsModel
import ProcessSupport
import RemoteWrite
import SuiteScheduling
import TestSupport
import Testing

extension IntegrationTests {
    /// Tests access tokens, from their creation by `engram tokens` to their use in requests to running processes.
    @Suite(.tags(.startsClusters)) struct AccessTokenTests {}
}

extension IntegrationTests.AccessTokenTests {
    /// The time in seconds to wait until every process refuses a revoked token.
    ///
    /// Engram promises 10 s. The additional time allows for a busy machine.
    private static let promise = 60.0

    /// - Returns: The standard output of `engram tokens`.
    private func tokens(_ arguments: [String], store: [String]) throws -> String {
        try Command.run([try Executable.engram.path, "tokens"] + arguments + store)
    }

    private func create(_ arguments: [String], store: [String]) throws -> String {
        try tokens(["create"] + arguments, store: store)
            .trimmingCharacters(in: .whitespacesAndNewlines)
    }

    private func id(_ token: String) -> String { String(token.split(separator: "_")[1]) }

    private func push(_ token: String?) -> HTTPRequest {
        var body = WriteRequestEncoder()
        body.add(["__name__": "m", "team": "red"], timestamp: Moment.now, value: 1)
        body.add(["__name__": "m", "team": "blue"], timestamp: Moment.now, value: 2)
        return .push(body).bearer(token)
    }

    @Test func `a new token soon works, with its scopes, tenants and selector only`() throws {
        let folder = try ScratchFolder("tokens")
        let store = ["--data-directory", folder.file("data")]
        // Before the first start of the server.
        let write = try create(["--tenant", "a", "--scope", "write"], store: store)
        let engram = try EngramProcess.single(
            ["--auth-mode", "token"],
            dataDirectory: folder.file("data")
        )
        #expect(try engram.send(push(write)).status == 204)
        #expect(try engram.send(push(nil)).status == 401)
        #expect(try engram.send(push(write).tenant("b")).status == 403)
        #expect(try engram.send(push(write + "0")).status == 401)
        #expect(engram.log.contains("path=/api/v1/push"), "\(engram.log)")

        let read = try create(
            ["--tenant", "a", "--scope", "read", "--selector", #"{team="red"}"#, "--comment", "x"],
            store: store
        )
        let query = HTTPRequest.get("/prometheus/api/v1/query", [("query", "m")])
        // The server looks for new tokens every second.
        try eventually(within: 60, "the new token") {
            try engram.send(query.bearer(read)).status == 200
        }
        let part = try engram.send(query.bearer(read))
        #expect(part.status == 200 && part.text.contains("red") && !part.text.contains("blue"))
        #expect(try engram.send(query.bearer(write)).status == 403)
        #expect(try engram.send(push(read)).status == 403)
        let password = Data("any:\(read)".utf8).base64EncodedString()
        #expect(try engram.send(query.with("Authorization", "Basic \(password)")).status == 200)

        let admin = try create(["--all-tenants", "--scope", "admin"], store: store)
        try eventually(within: 60, "the new token") {
            try engram.send(.get("/config").bearer(admin)).status == 200
        }
        let page = try engram.send(.get("/config").bearer(admin))
        try eventually(within: 60, "the last use") {
            let row = try tokens(["list"], store: store).split(separator: "\n")
                .first { $0.hasPrefix(id(read)) }
            return row?.contains(#"{team="red"}"#) == true && row?.contains("never  x") == false
        }
        #expect(try engram.send(.post("/ingester/flush").bearer(admin)).status == 204)
        let list = try tokens(["list"], store: store)
        let log = try String(contentsOfFile: engram.folder.file("log"), encoding: .utf8)
        #expect(log.contains("request of an operator") && log.contains(id(admin)))
        #expect(log.contains("access token created"))
        for token in [write, read, admin] {
            let secret = String(token.suffix(48))
            for text in [page.text, list, log] { #expect(!text.contains(secret)) }
        }
        #expect(try engram.stop() == 0)
    }

    @Test(.enabled(if: ThrowawayPostgres.unavailableReason == nil, "PostgreSQL is not installed"))
    func `a revoked token is soon refused everywhere, also while the database is away`() throws {
        let mode = ["--auth-mode", "token"]
        let cluster = try LocalCluster(ingesters: mode, frontCount: 0, ownsPostgres: true)
        let store = ["--store-url", cluster.storeURL]
        let others = try [Executable.distributor, .querier].map {
            try EngramProcess($0, mode + store + ["--ring-poll-interval", "300ms"])
        }
        for process in others { try process.start() }
        let processes = others + cluster.ingesters
        let kept = try create(["--all-tenants", "--scope", "admin,write"], store: store)
        let revoked = try create(["--all-tenants", "--scope", "admin"], store: store)
        func statuses(_ token: String?) throws -> Set<Int> {
            Set(try processes.map { try $0.send(.get("/ingester/ring").bearer(token)).status })
        }
        #expect(try statuses(nil) == [401])
        try eventually(within: 60, "new tokens") {
            try statuses(kept) == [200] && statuses(revoked) == [200]
        }

        #expect(try tokens(["revoke", id(revoked)], store: store).contains("revoked"))
        // Each process pauses for a second before it refuses a token, so one check of all five takes up to 5 s.
        try eventually(within: Self.promise, "refusal") { try statuses(revoked) == [401] }

        cluster.postgres.stopImmediately()
        for process in processes {
            try eventually(within: 60, "a failed read in \(process.log)") {
                process.wholeLog.contains("the store of access tokens is unavailable")
            }
        }
        #expect(try statuses(revoked) == [401])
        #expect(try statuses(kept) == [200])
        #expect(try others[0].send(push(kept).tenant("a")).status == 204)
    }

    @Test func `tokens and limits stay in force after a restart without the database`() throws {
        let postgres = try ThrowawayPostgres.start()
        let store = ["--store-url", try postgres.freshDatabase()]
        let engram = try EngramProcess.single(store + ["--auth-mode", "token"])
        let (kept, revoked) = (
            try create(["--tenant", "a", "--scope", "write"], store: store),
            try create(["--tenant", "a", "--scope", "write"], store: store)
        )
        #expect(
            try CommandRun(
                ["tenants", "overrides", "set", "a", #"{"max_label_value_length":3}"#] + store
            ).status == 0
        )
        try eventually(within: 60, "token and limit") {
            try engram.send(push(revoked)).status == 400
        }
        let copy = engram.dataDirectory + "/last-known/engram/tokens.json"
        let outdated = try String(contentsOfFile: copy, encoding: .utf8)
        _ = try tokens(["revoke", id(revoked)], store: store)
        try eventually(within: 60, "the revocation") {
            try engram.send(push(revoked)).status == 401
        }

        postgres.stopImmediately()
        engram.killNow()
        try engram.start()
        #expect(try engram.send(push(kept)).text.contains("refused 1 of 2"))
        #expect(try engram.send(push(revoked)).status == 401)

        engram.killNow()
        try outdated.write(toFile: copy, atomically: true, encoding: .utf8)
        try engram.start()
        #expect(try engram.send(push(revoked)).status == 401)
    }
}

extension HTTPRequest {
    /// The request with an access token.
    fileprivate func bearer(_ token: String?) -> HTTPRequest {
        with("Authorization", token.map { "Bearer \($0)" })
    }
}
