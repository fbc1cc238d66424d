internal import ArgumentParser

/// The `--dead-after` option of commands that read the ring.
struct HeartbeatOption: ParsableArguments {
    @Option(
        parsing: .unconditional,
        help: ArgumentHelp(
            "Seconds without a heartbeat after which an ingester counts as dead.",
            valueName: "seconds"
        )
    )
    var deadAfter = 60

    func validate() throws { try check("--dead-after", deadAfter, in: 1...86_400) }

    /// The heartbeat timeout in milliseconds.
    var timeout: Int64 { Int64(deadAfter) * 1000 }
}
