import Machine
import Testing

@testable import Services

@Suite struct ExitCodeTests {
    @Test func `exit codes never change`() {
        #expect(ExitCode.success.rawValue == 0)
        #expect(ExitCode.failure.rawValue == 1)
        #expect(ExitCode.usage.rawValue == 64)
        #expect(ExitCode.configuration.rawValue == 78)
    }
}
