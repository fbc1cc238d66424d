internal import ArgumentParser
internal import ClusterSimulation
internal import Glibc

/// Simulates clusters on virtual time, one for each seed.
@main struct SimulationCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "engram-simulation",
        abstract: "Simulate clusters with faults on virtual time, and check every result.",
        discussion: "The exit status is 1 if a check failed."
    )

    /// The run stops after this many failed seeds, because a single failure is enough to work on.
    private static let maximumFailures = 3

    @Option(help: ArgumentHelp("How many seeds to run.", valueName: "n"))
    var seeds: UInt64 = 300

    @Option(help: ArgumentHelp("The first seed.", valueName: "seed"))
    var first: UInt64 = 1

    @Option(help: "Run this seed alone, and print all its events.")
    var seed: UInt64?

    @Option(
        help: ArgumentHelp("Add a bug that a check has to find.", valueName: "bug"),
        transform: Self.bug
    )
    var planted: PlantedBug?

    @Option(
        help: ArgumentHelp("Allow only these faults, separated by commas.", valueName: "faults"),
        transform: Self.kinds
    )
    var faults: FaultKinds?

    @Flag(help: "Simulate only rules and alerts.")
    var rules = false

    @Flag(help: "Restart and scale all zones at once, instead of faults; no request may fail.")
    var rollouts = false

    @Flag(help: "Move blocks into a bucket, which has faults too.")
    var bucket = false

    func validate() throws {
        guard first.addingReportingOverflow(seeds).overflow else { return }
        throw ValidationError("the last seed is larger than \(UInt64.max)")
    }

    func run() throws {
        var settings = SimulationSettings()
        settings.plantedBug = planted
        settings.hasOnlyRules = rules
        settings.hasRollouts = rollouts
        settings.hasBucket = bucket || planted?.isOfBucket == true
        if let faults { settings.faults = faults }
        let isGood = seed.map { trace($0, settings) } ?? runAll(settings)
        if !isGood { throw ExitCode.failure }
    }

    /// Prints all events of one seed.
    private func trace(_ seed: UInt64, _ settings: SimulationSettings) -> Bool {
        var settings = settings
        settings.keepsWholeTrace = true
        return settings.run(seed: seed).allSatisfy { report in
            for line in report.trace { print(line) }
            for failure in report.failures { print("FAILED: \(failure)") }
            show(
                "seed \(seed): \(report.isGood ? "all checks held" : "a check failed")\n\(report.figures.text)"
            )
            return report.isGood
        }
    }

    private func runAll(_ settings: SimulationSettings) -> Bool {
        let start = ContinuousClock.now
        var figures = SimulationFigures()
        var failed: [UInt64] = []
        var done: UInt64 = 0
        var shownAt = Duration.zero
        while done < seeds, failed.count < Self.maximumFailures {
            for report in settings.run(seed: first + done) {
                figures.add(report.figures)
                guard !report.isGood else { continue }
                failed.append(report.seed)
                show(report.text)
            }
            done += 1
            let elapsed = ContinuousClock.now - start
            guard elapsed - shownAt >= .seconds(5) else { continue }
            shownAt = elapsed
            show(
                "\(done) of \(seeds) seeds, \(failed.count) failed, \(elapsed.components.seconds) s"
            )
        }
        let elapsed = (ContinuousClock.now - start).components.seconds
        show("\(done) seeds from \(first) in \(elapsed) s\n\(figures.text)")
        show(
            failed.isEmpty
                ? "all checks held" : "failed: \(failed.map(String.init).joined(separator: ", "))"
        )
        return failed.isEmpty
    }

    /// Prints at once, also if the output is a file that somebody watches.
    private func show(_ text: String) {
        print(text)
        fflush(nil)
    }

    private static func bug(_ name: String) throws -> PlantedBug {
        if let bug = PlantedBug(rawValue: name) { return bug }
        let names = PlantedBug.allCases.map(\.rawValue).joined(separator: ", ")
        throw ValidationError("\"\(name)\" is not a bug; expected one of \(names)")
    }

    private static func kinds(_ names: String) throws -> FaultKinds {
        if let kinds = FaultKinds(names: names) { return kinds }
        let known = (["none"] + FaultKinds.names).joined(separator: ", ")
        throw ValidationError("\"\(names)\" are not faults; expected some of \(known)")
    }
}
