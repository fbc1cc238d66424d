internal import ArgumentParser
internal import Diagnosis
internal import Glibc
internal import HashRing
internal import Machine
internal import OutgoingHTTP

/// `engram doctor`.
struct DoctorCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "doctor",
        abstract: "Say what is wrong with a running cluster, and what to do.",
        discussion: """
            Looks at the store, at the ring, and at /ready and /metrics of each process. The exit \
            status is 0 if all is well, and 1 if there is a problem or if something cannot be \
            examined.

            The variable SSL_CERT_FILE names a PEM file with the authorities to trust.

            For a single engram, --data-directory or --store-url names its store, and \
            --http-listen its address, as for the server. With --url and no store, only that \
            process is examined. A token needs the scope read.
            """
    )

    @Option(
        parsing: .unconditional,
        help: ArgumentHelp(
            "Copies of each series. The default is the value in the processes' /config, or else 3.",
            valueName: "n"
        )
    )
    var replicationFactor: Int?

    @OptionGroup var heartbeat: HeartbeatOption

    @OptionGroup var target: ServerOrStore

    func validate() throws {
        guard let replicationFactor else { return }
        try check("--replication-factor", replicationFactor, in: 1...ReplicaSet.maximumCount)
    }

    func run() async throws {
        let (token, url) = (try target.token, try target.server?.origin)
        if let url, !target.namesStore {
            return try show(await Examination.run(on: url, token: token))
        }
        try await StoreAccess.open(target.flags.arguments) { access in
            var examination = Examination(
                store: access.database,
                singleURL: url ?? access.serverURL
            )
            examination.replicationFactor = replicationFactor
            examination.heartbeatTimeout = heartbeat.timeout
            examination.token = token
            examination.bucket = access.managedBucket
            let isTerminal = isatty(STDERR_FILENO) == 1
            examination.onProgress = { text in
                if isTerminal { StandardError.write("\r\u{1B}[K\(text)") }
            }
            let diagnosis = try await examination.run()
            if isTerminal { StandardError.write("\r\u{1B}[K") }
            try show(diagnosis)
        }
    }

    private func show(_ diagnosis: Diagnosis) throws {
        print(diagnosis.text, terminator: "")
        if !diagnosis.problems.isEmpty { throw ArgumentParser.ExitCode.failure }
    }
}
