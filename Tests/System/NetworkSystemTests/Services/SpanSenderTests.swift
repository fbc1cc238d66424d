import Glibc
import Logging
import ServiceLifecycle
import SuiteScheduling
import Synchronization
import Telemetry
import TestSupport
import Testing

@testable import NetworkFixtures
@testable import TraceSending

@Suite(.sideBySide, .timeLimit(.minutes(2))) struct SpanSenderTests {
    private final class Log: Sendable {
        let text = Mutex("")
    }

    private let tracer: ProcessTracer
    private let log = Log()

    init() {
        var sampling = TraceSampling()
        sampling.ratio = 1
        tracer = ProcessTracer(sampling)
    }

    private var logged: String { log.text.withLock { $0 } }

    private func addSpan(_ name: String) {
        tracedSync(tracer.request(name, of: "a", headers: TraceHeaders())) { _ in }
    }

    private func wait(until condition: () -> Bool) async throws {
        while !condition() { try await Task.sleep(for: .milliseconds(10)) }
    }

    /// Runs a sender while the body runs, and stops it.
    private func withSender(
        port: Int,
        interval: Duration = .milliseconds(20),
        _ body: () async throws -> Void
    ) async throws {
        var settings = TracingSettings()
        settings.endpoint = TraceEndpoint("http://me:secret@127.0.0.1:\(port)?key=secret")
        (settings.format, settings.timeout) = (.zipkin, .seconds(300))
        (settings.headers, settings.serviceName) = ([NamedText("x-team", "a")], "store")
        let logger = Logger(label: "test") { [log] label in
            ServiceLogHandler(
                label: label,
                format: .text,
                level: .info,
                write: { line in log.text.withLock { $0 += line } }
            )
        }
        let process = [NamedText("service.name", "engram")]
        let sender = try #require(
            SpanSender(
                settings,
                tracer: tracer,
                process: process,
                interval: interval,
                logger: logger
            )
        )
        let group = ServiceGroup(services: [sender], logger: logger)
        let running = Task { try await group.run() }
        try await wait { logged.contains("sending traces") }
        try await body()
        await group.triggerGracefulShutdown()
        try await running.value
        #expect(!logged.contains("secret"))
    }

    @Test func `the last spans are sent at the stop, with the headers of the settings`()
        async throws
    {
        let server = try DocumentServer("")
        try await withSender(port: server.port, interval: .seconds(3600)) { addSpan("last") }
        #expect(server.requests == 1)
        #expect(server.lastBody.contains(#""name":"last""#))
        #expect(server.lastBody.contains(#""serviceName":"store""#))
        let headers = ["authorization", "x-team", "content-type"].map { server.lastHeaders[$0] }
        #expect(headers == ["Basic bWU6c2VjcmV0", "a", "application/json"])
    }

    @Test(arguments: [(503, 5), (400, 1)])
    func `spans are dropped after some attempts, or at once if they are refused`(
        status: Int,
        attempts: Int
    ) async throws {
        let server = try DocumentServer("")
        server.answer("", status: status)
        addSpan("lost")
        try await withSender(port: server.port) {
            try await wait { logged.contains("spans dropped") }
            #expect(server.answer("") == attempts)
            addSpan("next")
            try await wait { server.lastBody.contains("next") }
        }
        #expect(logged.contains("not_delivered=1 ") && logged.contains("status \(status)"))
    }

    @Test func `spans that get a web page as their answer are not delivered`() async throws {
        let server = try DocumentServer("<!DOCTYPE html><title>Jaeger</title>")
        addSpan("lost")
        try await withSender(port: server.port) {
            try await wait { logged.contains("spans dropped") }
        }
        #expect(logged.contains("not_delivered=1 ") && logged.contains("a web page"))
    }

    @Test func `a receiver that is away gets one line in the log for many losses`() async throws {
        try await withSender(port: try LoopbackPort.free()) {
            for _ in 0..<4 {
                addSpan("lost")
                try await wait { tracer.waitingCount == 0 }
            }
            #expect(logged.ranges(of: "spans dropped").count == 1)
        }
        #expect(logged.contains("connection refused"), "\(logged)")
    }

    /// The time limit of the test is shorter than that of the request.
    @Test func `a receiver that hangs does not hold up the stop`() async throws {
        // The kernel accepts the connection and buffers the request, but the test never reads from the socket.
        let port = try LoopbackPort.free()
        let listener = try LoopbackPort.listen(port)
        defer { close(listener) }
        addSpan("sent")
        try await withSender(port: port) {
            try await wait { tracer.waitingCount == 0 }
            addSpan("waits")
        }
        #expect(logged.contains("not_delivered=2 "), "\(logged)")
    }

    @Test func `a receiver that asks for a pause gets no request during it`() async throws {
        let server = try ScriptedServer(.answer(429, "", "Retry-After: 1"), .answer(202))
        let start = ContinuousClock.now
        addSpan("kept")
        try await withSender(port: server.port) {
            try await wait { server.requests.count == 2 }
            #expect(.now - start >= .seconds(1))
        }
        #expect(server.requests[1].body.contains("kept"))
    }
}
