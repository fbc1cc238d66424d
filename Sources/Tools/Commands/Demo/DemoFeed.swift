internal import ClusterInterface
internal import Distribution
internal import Glibc
internal import Machine
internal import MeshModel
internal import MetricsModel
internal import RemoteWrite
internal import Services

/// Writes the samples of a simulated service mesh to the server of `engram demo`.
actor DemoFeed: SampleFeed {
    private let mesh: DemoMesh
    /// The end of the generated history, in milliseconds since the Unix epoch.
    private let start: Int64
    private var model: MeshModel

    /// - Parameter past: The length of the generated history, in milliseconds.
    init(past: Int64) {
        start = SystemClock.now()
        mesh = DemoMesh(startedAt: start, past: past)
        model = mesh.makeModel()
    }

    func writePast(to distributor: Distributor, limits: LimitsTable) async throws {
        let times = mesh.times(through: start)
        let isTerminal = isatty(STDERR_FILENO) == 1
        let title = "Making up the past of a service mesh"
        if !isTerminal { StandardError.write(title + "\n") }
        for first in stride(from: 0, to: times.count, by: Self.scrapesPerWrite) {
            if isTerminal { StandardError.write("\r\(title): \(100 * first / times.count) %") }
            try await write(
                times[first...].prefix(Self.scrapesPerWrite),
                to: distributor,
                limits: limits
            )
        }
        if isTerminal { StandardError.write("\r\(title): 100 %\n") }
    }

    func writeLive(to distributor: Distributor, limits: LimitsTable) async throws {
        var last = start
        while true {
            let wait = DemoMesh.interval - SystemClock.now() % DemoMesh.interval
            try await Task.sleep(for: .milliseconds(wait))
            let times = mesh.times(after: last, through: SystemClock.now())
            guard let newest = times.last else { continue }
            for first in stride(from: 0, to: times.count, by: Self.scrapesPerWrite) {
                try await write(
                    times[first...].prefix(Self.scrapesPerWrite),
                    to: distributor,
                    limits: limits
                )
            }
            last = newest
        }
    }

    nonisolated func greeting(url: String) -> String {
        """
        Open \(url) in a browser.

          This is a demo: the mesh, its past and its incident are made up.
          One workload began to fail 20 minutes ago. Which one, and why?

          Ctrl-C stops the server and removes its data.
        """
    }

    /// Writes the samples of the scrapes at `times`, and retries a few times if the server asks for a retry.
    private func write(
        _ times: ArraySlice<Int64>,
        to distributor: Distributor,
        limits: LimitsTable
    ) async throws {
        let series = model.run(through: times.lazy.prefix { _ in !Task.isCancelled })
        for attempt in 1... {
            try Task.checkCancellation()
            do {
                let outcome = try await distributor.send(
                    try distributor.prepare(
                        try Self.request(series),
                        tenant: .anonymous,
                        now: SystemClock.now(),
                        limits: limits.limits(for: .anonymous)
                    )
                )
                // The user may be experimenting with limits, so report rejected samples in the terminal, as the web UI
                // does.
                if let message = outcome.message { printError("Refused: \(message)\n") }
                return
            } catch let error as PushError {
                guard let seconds = error.retryAfterSeconds, attempt < Self.maximumTries else {
                    return printError("Refused: \(error)\n")
                }
                try await Task.sleep(for: .seconds(min(seconds, 5)))
            }
        }
    }

    private static let maximumTries = 5
    private static let scrapesPerWrite = 120

    private static func request(_ series: [MeshModel.Series]) throws -> DecodedSeries {
        let bounds = WriteRequestLimits()
        var request = DecodedSeries()
        for one in series {
            try request.append(one.labels, one.samples, limits: bounds)
            for exemplar in one.exemplars { request.append(exemplar, limits: bounds) }
        }
        for entry in DemoMesh.metadata { request.append(entry, limits: bounds) }
        return request
    }
}
