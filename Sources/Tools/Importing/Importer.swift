internal import ClusterInterface
internal import MetricsModel

/// Reads a source day by day, and writes the samples that the store does not have yet as new blocks.
///
/// Servers may use the store meanwhile. Only a bounded part of one day's data, plus one block, is in memory at a time.
package final class Importer {
    package private(set) var report = ImportReport()

    private let source: any ImportSource
    private let store: (any ImportStore)?
    private let settings: ImportSettings
    private let now: () -> Int64
    private let onEvent: (ImportEvent) -> Void
    private var journal: ImportJournal
    private var live: LiveSamples
    private var messages = ImportMessages()
    /// The metric metadata that the source has reported.
    ///
    /// `all` holds the entries from the initial scan of the source, which apply to every day. `day` holds those entries
    /// plus the entries of the day that is being read.
    private var metadata = (all: MetadataList(), day: MetadataList?.none)
    /// The names in ``ImportSettings/droppedLabels`` that have not occurred in any series so far.
    private var unseenLabels: [String]
    /// Receives the progress of the source method that is currently running.
    private var onProgress: (Double) -> Void = { _ in }

    /// The number of consecutive failed days after which the source is considered unavailable.
    private static let maximumFailedDays = 32
    /// The approximate fraction of a day's import time that is spent reading the source.
    private static let readingShare = 0.6

    /// - Parameters:
    ///   - store: The store to import into; nil only for a dry run, which then treats the store as empty.
    ///   - now: Returns the current time in milliseconds since the Unix epoch.
    ///   - onEvent: Receives progress and messages. It is called often, and must return at once.
    package init(
        source: any ImportSource,
        store: (any ImportStore)?,
        settings: ImportSettings,
        now: @escaping () -> Int64,
        onEvent: @escaping (ImportEvent) -> Void
    ) {
        precondition(store != nil || settings.isDryRun, "an import needs a store")
        self.source = source
        self.store = store
        self.settings = settings
        self.now = now
        self.onEvent = onEvent
        journal = ImportJournal(settings)
        live = LiveSamples(settings)
        unseenLabels = settings.droppedLabels
    }

    /// Imports all days.
    ///
    /// A day that fails is reported, and does not affect the others.
    ///
    /// - Throws: `CancellationError`, or an error if the source, the store or temporary files cannot be used at all.
    ///   ``report`` then shows what was stored up to that point.
    package func run() async throws {
        let context = ImportContext(
            tenant: settings.tenant,
            range: settings.range,
            selectors: settings.selectors,
            temporaryDirectory: settings.temporaryDirectory
        ) { [weak self] in self?.receive($0) }
        onProgress = { [onEvent] in onEvent(.surveyed($0)) }
        let found = try await source.days(for: context)
        let plan = try ImportPlan(found, settings, now: now())
        for event in plan.events { tell(event) }
        if let only = settings.defaultTenant,
            let day = plan.days.first(where: { $0.tenant != only })
        {
            tell(
                .note(
                    "with auth.mode none, queries see only the tenant \(only), and not \(day.tenant)"
                )
            )
        }
        let days = try await unfinished(plan.days)
        let total = days.reduce(0) { $0 + $1.work }
        var (done, failedInRow) = (0.0, 0)
        for day in days {
            do {
                try await copy(day, context) { [onEvent, done] part in
                    onEvent(
                        .progressed((done + part * day.work) / total, day.tenant, day: day.number)
                    )
                }
                failedInRow = 0
            } catch {
                try Task.checkCancellation()
                guard Self.concernsOneDay(error) else { throw error }
                report.failedDays += 1
                tell(.failed(day.tenant, day: day.number, cause: "\(error)"))
                failedInRow += 1
                guard failedInRow < Self.maximumFailedDays else {
                    throw ImportError.tooManyFailedDays(failedInRow)
                }
            }
            done += day.work
        }
        if report.passedDays == 0, !report.isEmpty {
            for name in unseenLabels {
                tell(.note("no series has the label \(name) of --drop-label"))
            }
        }
    }

    private func unfinished(_ days: [ImportDay]) async throws -> [ImportDay] {
        guard !journal.isEmpty else { return days }
        var rest: [ImportDay] = []
        for day in days {
            if day.source.version != nil,
                journal.has(day, in: try await DayState(of: day, in: store))
            {
                report.passedDays += 1
            } else {
                rest.append(day)
            }
        }
        return rest
    }

    private func copy(
        _ day: ImportDay,
        _ context: ImportContext,
        progress: @escaping (Double) -> Void
    ) async throws {
        let failuresBefore = report.failures
        try await live.flush(for: day, at: now())
        let bounds = try await StoredBounds(of: day, in: store)
        let intake = DayIntake(day, settings, bounds: bounds) { self.tell(.failure($0)) }
        (metadata.day, context.leftOut) = (metadata.all, ImportCounts())
        onProgress = { progress($0 * Self.readingShare) }
        progress(0)
        try await source.read(day.source, for: context, into: intake.add)
        checkReplicaLabels(of: day, in: intake)
        if intake.hasRespelled {
            tell(
                .note(
                    "le and quantile get the spelling that the store has on the same day, such as 1.0 for 1"
                )
            )
        }
        var writer = DayWriter(
            day: day,
            intake: intake,
            metadata: metadata.day?.entries ?? [],
            settings: settings,
            store: store,
            logged: live.logged,
            lease: try await lease(of: day),
            now: now()
        )
        do {
            try await writer.write { progress(Self.readingShare + $0 * (1 - Self.readingShare)) }
            await writer.lease?.release()
        } catch {
            await writer.lease?.release()
            report.counts.add(writer.counts)
            throw error
        }
        var counts = writer.counts
        counts.add(intake.counts)
        counts.add(context.leftOut)
        report.counts.add(counts)
        report.days += 1
        onEvent(.finished(day.tenant, day: day.number, counts))
        if let labels = writer.conflict {
            tell(
                .failure(
                    "series such as \(labels) are left out where the store has other samples of the same time; give "
                        + "--add-label for another source, --fill-gaps for a replica, or --interleave to mix them"
                )
            )
        }
        if let labels = writer.unchecked {
            tell(
                .failure(
                    "series such as \(labels) are left out, because the log of the stopped server has them for the same time; "
                        + "start it and repeat the import"
                )
            )
        }
        if let labels = writer.mixture {
            tell(
                .note(
                    "series such as \(labels) jump between several counters in the source, so their rates are wrong; "
                        + "import each sender with its own --add-label, or for OTLP set limits.otelPromoteResourceAttributes"
                )
            )
        }
        if counts.invalid > 0 { tell(.failure("histograms with an invalid layout are left out")) }
        guard report.failures == failuresBefore, !settings.isDryRun, let state = writer.state else {
            return
        }
        do {
            try journal.add(day, in: state)
        } catch {
            tell(.note("\(error); a repeated import will read all days again"))
        }
    }

    private func checkReplicaLabels(of day: ImportDay, in intake: DayIntake) {
        unseenLabels.removeAll { intake.droppedNames.contains(ByteString($0)) }
        let name = day.limits.haReplicaLabel
        guard day.limits.acceptHASamples, intake.labelNames.values.contains(Array(name.utf8)) else {
            return
        }
        tell(
            .note(
                "series keep the label \(name), which remote write removes; give --drop-label \(name)"
            )
        )
    }

    private func lease(of day: ImportDay) async throws -> DayLease? {
        guard let store, !settings.isDryRun else { return nil }
        return try await DayLease(of: day, in: store, settings.compaction) {
            onEvent(.waiting(day.tenant, day: day.number))
        }
    }

    private static func concernsOneDay(_ error: any Error) -> Bool {
        if case ImportError.notFlushed = error { return false }
        if case StoreError.leaseLost = error { return true }
        return
            !(error is StoreError || error is TemporaryFile.Failure || error is CancellationError)
    }

    private func receive(_ event: ImportContext.Event) {
        switch event {
        case .progress(let part): onProgress(part > 0 ? min(1, part) : 0)
        case .note(let text): tell(.note(text))
        case .failure(let text): tell(.failure(text))
        case .metadata(let entry):
            let isKept = metadata.day?.add(entry) ?? metadata.all.add(entry)
            if !isKept { tell(.note(MetadataList.refusal)) }
        }
    }

    private func tell(_ event: ImportEvent) {
        switch event {
        case .failure, .failed: report.failures += 1
        default: break
        }
        if let shown = messages.shown(event) { onEvent(shown) }
    }
}
