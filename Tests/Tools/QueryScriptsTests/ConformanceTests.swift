import PromQL
import QueryScripts
import Querying
import TestSupport
import Testing

/// Runs our own scripts and those of Prometheus.
@Suite struct ConformanceTests {
    @Test(arguments: try ScriptFiles.paths(in: ScriptFiles.own))
    func `our scripts pass in every storage`(path: String) async throws {
        try await expectPass(path, ScriptRunner())
    }

    @Test(arguments: try ScriptFiles.paths(in: ScriptFiles.own + "/WithoutFeatures"))
    func `our scripts of queries without features pass`(path: String) async throws {
        let features = QueryFeatures(language: .all, evaluation: [])
        try await expectPass(path, ScriptRunner(features: features))
    }

    @Test func `a checkout of Prometheus that is named has scripts`() {
        guard let checkout = ScriptFiles.prometheusCheckout else { return }
        let scripts = (try? ScriptFiles.paths(in: ScriptFiles.prometheus)) ?? []
        #expect(
            !scripts.isEmpty,
            "PROMETHEUS_CHECKOUT is \(checkout), but \(ScriptFiles.prometheus) has no scripts"
        )
    }

    @Test(
        .disabled(
            if: ScriptFiles.references.isEmpty,
            "set PROMETHEUS_CHECKOUT to a checkout of Prometheus to run its scripts"
        ),
        arguments: ScriptFiles.references
    )
    func `scripts with the answers of Prometheus pass`(path: String) async throws {
        let storages = Effort.quick([.memory], thorough: ScriptStorage.allCases)
        try await expectPass(path, ScriptRunner(storages: storages))
    }

    private func expectPass(_ path: String, _ runner: ScriptRunner) async throws {
        let name = ScriptFiles.name(path)
        let text = SupersededResults.updated(try ScriptFiles.text(path), name: name)
        let report = await runner.run(text, name: name)
        print("\(name): \(report.passed) passed, \(report.failed) failed")
        #expect(report.passed > 0)
        #expect(
            report.failed == 0,
            "\(report.failures.map(\.description).joined(separator: "\n"))"
        )
    }
}
