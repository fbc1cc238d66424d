import Testing

/// Ends the ``SharedServers`` after the last test of a suite.
struct StopsSharedServers: SuiteTrait, TestScoping {
    func provideScope(
        for test: Test,
        testCase: Test.Case?,
        performing function: @Sendable () async throws -> Void
    ) async throws {
        defer { SharedServers.stop() }
        try await function()
    }
}
