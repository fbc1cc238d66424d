import ClusterInterface
import Foundation
import Testing

@testable import ConfigurationText
@testable import Limits
@testable import Machine
@testable import Settings

/// A machine with a fixed name and address, and so much memory that no default is lowered.
let testHost = HostFacts(
    name: "host-1",
    address: "10.0.0.7",
    resources: ProcessResources(cores: 8, memory: 64 << 30)
)

/// Loads a configuration on that machine.
func load(
    _ executable: Executable = .engram,
    _ arguments: [String] = [],
    environment: [String: String] = [:]
) throws(ConfigurationError) -> LoadedConfiguration {
    try Configuration.load(
        executable: executable,
        arguments: arguments,
        environment: environment,
        host: testHost
    )
}

/// Runs the body with a file that has the given text.
func withFile<Result>(_ text: String, _ body: (String) throws -> Result) throws -> Result {
    let path = FileManager.default.temporaryDirectory
        .appendingPathComponent("engram-configuration-\(UUID().uuidString)").path
    try Data(text.utf8).write(to: URL(fileURLWithPath: path), options: .withoutOverwriting)
    defer { try? FileManager.default.removeItem(atPath: path) }
    return try body(path)
}

/// Loads a configuration that must be refused, and returns the error, with the path of `file` replaced by `FILE`.
func refusal(
    _ executable: Executable = .engram,
    _ arguments: [String] = [],
    environment: [String: String] = [:],
    file: String? = nil
) throws -> (message: String, code: ExitCode) {
    func attempt(_ arguments: [String], hiding path: String?) throws -> (String, ExitCode) {
        do {
            _ = try load(executable, arguments, environment: environment)
        } catch {
            var message = error.description
            if let path { message = message.split(separator: path).joined(separator: "FILE") }
            return (message, error.exitCode)
        }
        Issue.record("the configuration was accepted")
        return ("", .success)
    }
    guard let file else { return try attempt(arguments, hiding: nil) }
    return try withFile(file) { try attempt(arguments + ["--config", $0], hiding: $0) }
}

/// Reads the text of an overrides file.
func readOverrides(_ text: String) throws(ConfigurationError) -> TenantOverrides {
    try TenantOverrides(
        path: "FILE",
        bytes: Array(text.utf8),
        defaults: TenantLimits(),
        executable: .engram
    )
}
