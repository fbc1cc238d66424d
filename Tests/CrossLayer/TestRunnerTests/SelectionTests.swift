import Testing

/// Checks which targets `scripts/run-tests` runs, and in which order.
@Suite struct SelectionTests {
    private let package: FakePackage

    init() throws {
        package = try FakePackage()
        try package.add("SmallTests")
        try package.add("LargeTests", in: "CrossLayer", sourceSize: 9)
        try package.add("PeerTests", in: "System")
        try package.add("LongTests", in: "Nightly")
    }

    @Test(arguments: [
        ("test", ["LargeTests", "SmallTests"], "--no-parallel"),
        ("test-system", ["PeerTests"], "--parallel"),
        ("test-nightly", ["LongTests"], "--no-parallel"),
    ])
    func `the folder decides the tier`(tier: String, targets: [String], option: String) throws {
        let run = try package.run("--tier", tier)
        #expect(run.status == 0)
        #expect(run.targets == targets)
        #expect(run.starts.allSatisfy { $0.contains(option) })
        #expect(run.verdict == "Passed: \(targets.count) passed, 0 failed, 0 skipped")
    }

    @Test func `the target that took longest starts first, and new times are recorded`() throws {
        let file = ".build/debug/test-times.json"
        try package.write(#"{"LargeTests": 1, "SmallTests": 99999}"#, to: file)
        #expect(try package.run().targets == ["SmallTests", "LargeTests"])
        #expect(try !package.lines(of: file).joined().contains("99999"))
    }

    @Test func `a filter starts only the targets that it matches`() throws {
        let run = try package.run("Small|Peer")
        #expect(run.status == 0)
        #expect(run.targets == ["SmallTests"])
        #expect(run.lines.first?.hasSuffix("make test-system FILTER='Small|Peer'") == true)
    }

    @Test(arguments: [
        ("Nothing", "matches no test"), ("Long", "another tier: make test-nightly"),
        ("(", "is not a regular expression"),
    ])
    func `a filter without a match in the tier fails`(filter: String, message: String) throws {
        let run = try package.run(filter)
        #expect(run.status == 1 && run.starts.isEmpty)
        #expect(run.lines.first?.contains(message) == true)
    }

    @Test func `a built test that belongs to no tier fails the run`() throws {
        try package.add("StrayTests", in: "System/Deeper")
        let run = try package.run()
        #expect(run.status == 1)
        #expect(run.verdict?.contains("StrayTests belong to no tier") == true)
    }

    @Test func `a folder of tests that is not built fails the run`() throws {
        try package.write(" ", to: "Tests/Core/ForgottenTests/A.swift")
        let run = try package.run()
        #expect(run.status == 1)
        #expect(run.verdict?.contains("no test of ForgottenTests is built") == true)
    }

    @Test(arguments: [("ATests", 0), ("ATests ForgottenTests", 1)])
    func `only the named targets of a partial build must be built`(
        targets: String,
        status: Int
    ) throws {
        let package = try FakePackage()
        try package.add("ATests")
        try package.write(" ", to: "Tests/Core/ForgottenTests/A.swift")
        #expect(try package.run(targets: targets).status == status)
    }
}
