internal import MetricsModel
package import RemoteReading

/// An import source that reads from a running server through the remote-read API.
package final class RemoteReadSource: ImportSource {
    private let server: ReadServer
    private let now: Int64
    private var reader: HistoryReader?
    /// The time range to import from each day, by day number.
    private var ranges: [Int64: TimeRange] = [:]

    /// - Parameter now: The current time in milliseconds since the Unix epoch.
    package init(_ server: ReadServer, now: Int64) {
        self.server = server
        self.now = now
    }

    package var description: String {
        "\(server.isEngram ? "an Engram" : "a server") with remote read at \(server.url)"
    }

    package func days(for context: ImportContext) async throws -> [SourceDay] {
        let plan = try await server.plan(context.range, now: now)
        for text in plan.notes + plan.warnings { context.note(text) }
        let external = server.externalLabels
        if !external.isEmpty {
            context.note(
                "Prometheus adds its external labels \(external) to each series, as for remote write; "
                    + "--drop-label removes one"
            )
        }
        // Remove the matchers on external labels, because Prometheus selects series before it adds those labels. The
        // importer applies these matchers afterwards.
        let selectors = context.selectors.map { $0.filter { external.value(of: $0.name) == nil } }
        reader = HistoryReader(server, selectors: selectors, readsExemplars: true)
        if !server.isEngram, let last = plan.days.last {
            try await addMetadata(last.range, context)
        }
        return plan.days.map { day in
            let number = SourceDay.number(containing: day.range.start)
            ranges[number] = day.range
            return SourceDay(number: number, work: day.work, version: nil)
        }
    }

    package func read(
        _ day: SourceDay,
        for context: ImportContext,
        into receive: (SourceSeries) throws -> Void
    ) async throws {
        guard let reader, let range = ranges[day.number] else {
            preconditionFailure("day \(day.number) was not listed")
        }
        if server.isEngram { try await addMetadata(range, context) }
        try await reader.read(range, progress: context.progress) {
            try receive(
                SourceSeries(labels: $0.labels, samples: $0.samples, exemplars: $0.exemplars)
            )
        }
        if let failure = reader.exemplarFailure {
            context.note("the server gives no exemplars: \(failure)")
        }
    }

    private func addMetadata(_ range: TimeRange, _ context: ImportContext) async throws {
        do {
            for entry in try await server.metadata(in: range) { context.add(entry) }
        } catch let failure as ReadFailure {
            context.note("the server gives no metadata: \(failure)")
        }
    }
}
