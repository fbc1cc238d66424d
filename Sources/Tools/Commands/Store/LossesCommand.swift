internal import ArgumentParser
internal import BlockInspection
internal import ClusterInterface
internal import MetricsModel
internal import PromQL

/// `engram losses`.
struct LossesCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "losses",
        abstract: "List samples that may be lost for good, or acknowledge a loss.",
        discussion: """
            Until a loss is acknowledged, queries that may lack its samples get a warning, an \
            alert fires, and engram doctor names it.
            """,
        subcommands: [List.self, Acknowledge.self],
        defaultSubcommand: List.self
    )

    struct List: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            abstract: "List all losses with tenant, time range and cause."
        )

        @OptionGroup var flags: ConfigurationFlags

        func run() async throws {
            try await StoreAccess.open(flags.arguments) { access in
                let losses = try await access.losses()
                guard !losses.isEmpty else { return print("no loss of samples is known") }
                let titles = ["NUMBER", "TENANT", "FROM", "TO", "ACKNOWLEDGED", "CAUSE"]
                let rows = losses.map { loss in
                    [
                        "\(loss.number)", loss.tenant?.name ?? "(all)",
                        CalendarDate.text(milliseconds: loss.range.start),
                        CalendarDate.text(milliseconds: loss.range.end),
                        loss.isAcknowledged ? "yes" : "no", loss.cause.text,
                    ]
                }
                print(TextTable.text([titles] + rows), terminator: "")
            }
        }
    }

    struct Acknowledge: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            abstract: "End the warnings and the alert for a loss."
        )

        @Argument(help: "The loss, as engram losses numbers it.")
        var number: Int64?

        @Flag(help: "Acknowledge all losses.")
        var all = false

        @OptionGroup var flags: ConfigurationFlags

        func validate() throws {
            guard all == (number == nil) else {
                throw ValidationError("acknowledge needs either the number of a loss or --all")
            }
        }

        func run() async throws {
            try await StoreAccess.open(flags.arguments) { access in
                let open = try await access.losses().filter { !$0.isAcknowledged }.map(\.number)
                let numbers = number.map { [$0] } ?? open
                if numbers.isEmpty { print("no loss is left to acknowledge") }
                for number in numbers {
                    guard try await access.acknowledge(loss: number) else {
                        throw CommandFailure("there is no loss with the number \(number)")
                    }
                    print("loss \(number) is acknowledged")
                }
            }
        }
    }
}
