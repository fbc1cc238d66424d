internal import ArgumentParser
internal import CapacityPlanning
internal import Glibc
internal import Machine

extension RingCommand {
    /// `engram ring simulate`.
    struct Simulate: ParsableCommand {
        static let configuration = CommandConfiguration(
            abstract: "Build a ring of many ingesters in memory, and measure it.",
            discussion: """
                Prints how even the ring is, how long a lookup takes, and how many series move \
                when an ingester joins or leaves.
                """
        )

        @OptionGroup var size: Size
        @OptionGroup var replication: Replication

        func run() {
            let simulation = RingSimulation(
                ingesters: size.ingesters,
                zones: size.zones,
                replicationFactor: replication.copies
            )
            var generator = SystemRandomNumberGenerator()
            let isTerminal = isatty(STDERR_FILENO) == 1
            let report = simulation.run(using: &generator) { joined in
                if isTerminal {
                    StandardError.write("\r\(joined) of \(size.ingesters) have joined")
                }
            }
            if isTerminal { StandardError.write("\n") }
            print(RingSimulationText(simulation, report).text, terminator: "")
        }
    }
}
