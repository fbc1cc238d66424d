internal import ArgumentParser
internal import JSONCoding
internal import QueryClient

/// `engram services`.
struct ServicesCommand: ServerCommand {
    static let configuration = CommandConfiguration(
        commandName: "services",
        abstract: "Show which workloads failed or were slow, and when.",
        discussion: """
            The numbers are those of the page Services, for the last hour unless a range is given. \
            In a workload's timeline, # is failing, ~ slow, ! a warning, _ healthy, . idle, and ? \
            a time without samples.

            \(TimeText.explanation)
            """
    )

    @Argument(help: "Show one workload, as namespace/name or cluster/namespace/name.")
    var workload: String?

    @OptionGroup var options: ServerOptions

    @Option(
        parsing: .unconditional,
        help: ArgumentHelp("Begin this long ago, such as 1d.", valueName: "duration"),
        transform: TimeText.ago
    )
    var since: Int64?

    @Option(
        parsing: .unconditional,
        help: ArgumentHelp("Begin at this time.", valueName: "time"),
        transform: TimeText.time
    )
    var start: Int64?

    @Option(
        parsing: .unconditional,
        help: ArgumentHelp("End at this time; now unless given.", valueName: "time"),
        transform: TimeText.time
    )
    var end: Int64?

    @Option(parsing: .unconditional, help: "The metrics to count, such as istio, http or graph.")
    var kind: String?

    @Flag(help: "Print the server's answer as JSON.")
    var json = false

    func validate() throws {
        guard since == nil || start == nil else {
            throw ValidationError("--since cannot be used with --start")
        }
    }

    func run() async throws {
        let names = (workload ?? "").split(
            separator: "/",
            maxSplits: 2,
            omittingEmptySubsequences: false
        ).reversed().map(String.init)
        let times = [("start", since ?? start), ("end", end)].compactMap { name, time in
            time.map { (name, QueryTimeOptions.seconds($0)) }
        }
        let parameters =
            Array(zip(["workload", "namespace", "cluster"], names)) + times + [("kind", kind ?? "")]
        let (text, data) = try await options.report("services", parameters)
        guard let counted = data["kind"]?.string else {
            throw CommandFailure(
                "the tenant has no metrics of Istio or OpenTelemetry about requests in this range"
            )
        }
        guard counted == kind ?? counted else {
            throw CommandFailure(
                "the tenant has no metrics of the kind \(kind ?? "") in this range, but it has \(counted)"
            )
        }
        print(json ? text + "\n" : ServicesText(report: data).text, terminator: "")
    }
}
