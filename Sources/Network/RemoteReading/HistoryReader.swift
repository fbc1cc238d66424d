package import MetricsModel

/// Reads all samples of some series from a server, using as many requests as the server's limits require.
///
/// A request that is too large is divided by time or by labels. Series that were delivered before a request failed are
/// skipped when they arrive again. So each sample is delivered once, and the parts of a series come in order of time.
package final class HistoryReader {
    /// The samples of one series within the time range of one request.
    package struct Series {
        package var labels: Labels
        /// The samples; empty only if the series has exemplars but no samples in the range.
        package var samples: SampleColumns
        /// The sorted exemplars.
        package var exemplars: [Exemplar]
    }

    package let server: ReadServer
    /// The failure after which the reader stopped requesting exemplars; nil if there was none.
    package private(set) var exemplarFailure: ReadFailure?
    private let selectors: [[LabelMatcher]]
    private let readsExemplars: Bool
    private var pace = ReadPace()
    private var sampleCount = 0
    private var hasRead = false
    private let seed = TenantSeed(.anonymous)

    /// - Parameter selectors: A series is read if it matches one of them, or if there are none.
    package init(_ server: ReadServer, selectors: [[LabelMatcher]], readsExemplars: Bool) {
        self.server = server
        self.selectors = selectors.isEmpty ? [[]] : selectors
        self.readsExemplars = readsExemplars
    }

    /// Reads one of the days in a ``ReadServer/Plan``, and passes each series to `take`.
    ///
    /// - Parameter progress: Called with the fraction of the day that has been read, from 0 to 1.
    /// - Throws: ``ReadFailure``, `CancellationError`, or the error of `take`.
    package func read(
        _ day: TimeRange,
        progress: (Double) -> Void = { _ in },
        _ take: (Series) throws -> Void
    ) async throws {
        var rest = day
        while !rest.isEmpty {
            let part = pace.part(of: rest)
            var given: Set<Fingerprint> = []
            sampleCount = 0
            for matchers in selectors {
                let selection = Selection(matchers: matchers, range: part)
                given.formUnion(try await read(selection, without: given, take))
            }
            pace.read(sampleCount: sampleCount)
            rest.start = part.end
            progress(Double(part.end - day.start) / Double(day.end - day.start))
        }
    }

    /// - Parameter known: Series whose samples in the range were already passed to `take`.
    /// - Returns: The series that this call passed to `take`.
    private func read(
        _ selection: Selection,
        without known: Set<Fingerprint>,
        _ take: (Series) throws -> Void
    ) async throws -> Set<Fingerprint> {
        var given: Set<Fingerprint> = []
        do {
            try await server.retrying {
                try await request(selection, without: known.union(given)) {
                    try take($0)
                    given.insert($1)
                }
            }
        } catch let failure as ReadFailure where failure.kind != .final {
            let known = known.union(given)
            for half in try await halves(of: selection, after: failure) {
                given.formUnion(try await read(half, without: known, take))
            }
        }
        return given
    }

    private func request(
        _ selection: Selection,
        without known: Set<Fingerprint>,
        _ take: (Series, Fingerprint) throws -> Void
    ) async throws {
        var exemplars = try await exemplars(of: selection)
        func give(_ labels: Labels, _ samples: SampleColumns) throws {
            try Task.checkCancellation()
            let own = exemplars.removeValue(forKey: labels) ?? []
            let fingerprint = Fingerprint(seed: seed, labels: labels)
            guard !known.contains(fingerprint) else { return }
            sampleCount += samples.count
            try take(Series(labels: labels, samples: samples, exemplars: own), fingerprint)
        }
        do {
            try await server.samples(of: selection, give)
        } catch var failure as ReadFailure
            where hasRead && failure.status == 400 && failure.kind == .final
        {
            // Treat this 400 as transient: an earlier request of the same kind succeeded, and Cortex returns 400 for
            // all failures.
            failure.kind = .transient
            throw failure
        }
        hasRead = true
        for labels in exemplars.keys.sorted() { try give(labels, SampleColumns()) }
    }

    private func exemplars(of selection: Selection) async throws -> [Labels: [Exemplar]] {
        guard readsExemplars, exemplarFailure == nil else { return [:] }
        do {
            return try await server.exemplars(of: selection)
        } catch let failure as ReadFailure
            where [400, 404, 405, 501].contains(failure.status) && failure.kind == .final
        {
            exemplarFailure = failure
            return [:]
        }
    }

    /// - Throws: ``ReadFailure`` with the text of `failure` if the selection cannot be divided.
    private func halves(
        of selection: Selection,
        after failure: ReadFailure
    ) async throws -> [Selection] {
        let shorter = selection.halvesOfTime
        var reason = "even for a short time and few series"
        if failure.kind == .tooManySeries || shorter == nil {
            do {
                if let halves = try await selection.halvesOfSeries(on: server) { return halves }
            } catch let other as ReadFailure {
                reason = "and the series cannot be listed: \(other)"
            }
        }
        guard let shorter else { throw ReadFailure(.final, "\(failure), \(reason)") }
        pace.refused(selection.range)
        return shorter
    }
}
