internal import ClusterInterface
internal import Distribution
internal import MetricsModel
internal import PromQL
internal import Querying
internal import ServerAssembly
internal import TestSupport

/// The writes, queries and deletions of one tenant, and the checks of the answers.
///
/// Sendable because only the thread of the simulation uses it; see ``Simulator``.
final class Client: @unchecked Sendable {
    let tenant: TenantID
    var model: SampleModel
    /// A series that the checks skip, because retention may or may not hide its samples at present.
    var uncheckedSeries: Int?
    /// How old this client's samples are when they arrive, in milliseconds.
    ///
    /// A recorded loss covers arrival times, so ``lostTimes`` extends it back by this amount to cover the timestamps.
    var lateness: Int64 = 0
    let process: SimulatedProcess
    let cluster: SimulatedCluster
    var simulator: Simulator { cluster.simulator }
    /// Whether this client deletes series; a deletion makes all replicas flush their samples immediately.
    let deletes: Bool
    private var nextValue: Double
    /// When the database was last reset to an earlier state, in microseconds since the start of the run.
    private var doubtedAt = Int64.min

    static let seriesCount = 4
    /// The series that gets old samples.
    static let lateSeries = 3
    /// The maximum age of a late sample, in milliseconds.
    private static let longestLateness: Int64 = 400_000

    struct Sample {
        var series: Int
        var timestamp: Int64
        var value: Double
    }

    init(tenant: TenantID, number: Int, in cluster: SimulatedCluster) {
        self.tenant = tenant
        self.cluster = cluster
        process = SimulatedProcess("client-\(tenant)", clockError: 0, in: cluster.simulator)
        model = SampleModel(seriesCount: Self.seriesCount)
        deletes = number == 1 || !cluster.faults.isEmpty
        nextValue = Double(number) * 1_000_000
    }

    func start() {
        process.spawn { [self] in
            while (try? await process.sleep(simulator.chance.milliseconds(5000...9000))) != nil {
                guard cluster.isStorm else { continue }
                if deletes, simulator.chance.happens(25) {
                    await delete()
                } else {
                    _ = await write(tries: 4)
                    if cluster.faults.contains(.secondValues), simulator.chance.happens(300) {
                        _ = await writeSecondValue()
                    }
                }
            }
        }
        process.repeatedly(every: 8000...16_000) { [self] in
            guard cluster.isStorm else { return }
            // Recent samples can be queried while the database is away.
            let isRecent = cluster.faults.contains(.outages) && simulator.chance.happens(500)
            let length = isRecent ? simulator.chance.number(in: 5...400) : Self.wholeRun
            let querier = cluster.anyQuerier()
            _ = await query(to: querier, seconds: length)
            // The second query follows soon enough to hit the querier's catalog cache.
            guard (try? await process.sleep(simulator.chance.milliseconds(500...7000))) != nil,
                cluster.isStorm
            else { return }
            await checkCounts(on: querier, seconds: length)
        }
    }

    func stop() { process.kill() }

    // MARK: Writes

    /// Sends a sample of each series, and retries after a failure.
    ///
    /// - Parameter distributor: If nil, each try goes to a random one.
    /// - Returns: Whether it was acknowledged.
    func write(tries: Int, to distributor: Endpoint<Distributor>? = nil) async -> Bool {
        await write(newSamples(), tries: tries, to: distributor)
    }

    func write(
        _ samples: [Sample],
        tries: Int,
        to distributor: Endpoint<Distributor>? = nil
    ) async -> Bool {
        for sample in samples { model.noteSent(sample.series, sample.timestamp, sample.value) }
        let body = Self.body(samples)
        for attempt in 0..<tries {
            if attempt > 0 {
                guard (try? await process.sleep(simulator.chance.milliseconds(500...6000))) != nil
                else { return false }
            }
            let target = distributor ?? cluster.anyDistributor()
            do {
                let outcome = try await cluster.push(body, of: tenant, from: process, to: target)
                // The answer does not say whether an earlier try has stored the refused sample. So the model keeps the
                // samples as sent but not acknowledged.
                guard outcome.refused.isEmpty else {
                    process.note("refused: \(outcome.message ?? "")")
                    return false
                }
                for sample in samples {
                    model.noteAcknowledged(sample.series, sample.timestamp, at: simulator.now)
                }
                cluster.figures.writesAcknowledged += 1
                cluster.figures.samplesAcknowledged += samples.count
                process.note("wrote \(samples[0].timestamp) through \(target.name)")
                return true
            } catch {
                cluster.figures.writesFailed += 1
                process.note(
                    "write \(samples[0].timestamp) through \(target.name) failed: \(error)"
                )
            }
        }
        return false
    }

    /// Sends a conflicting value for one of the last acknowledged samples.
    ///
    /// - Returns: Whether the value was refused and no later query may return it.
    func writeSecondValue() async -> Bool {
        let series = simulator.chance.index(below: Self.lateSeries)
        let candidates = model.series[series].filter {
            $1.acknowledgedAt != nil && $1.deletionAskedAt == nil && $1.secondValueUntil == nil
        }
        guard
            let (time, first) = simulator.chance.pick(
                Array(candidates.sorted { $0.key < $1.key }.suffix(8))
            )
        else { return false }
        model.noteSecondValue(series, time, until: .max)
        let body = Self.body([Sample(series: series, timestamp: time, value: -first.value)])
        let outcome = try? await cluster.push(
            body,
            of: tenant,
            from: process,
            to: cluster.anyDistributor()
        )
        process.note(
            "second value for \(time) of series \(series): \(outcome?.message ?? "not refused")"
        )
        // If the network may duplicate requests, the value may still be stored after a refusal, because nobody sees the
        // outcome of the duplicate.
        guard let outcome, !outcome.isComplete, !outcome.mayKeepRefusedValue,
            !cluster.faults.contains(.repetition)
        else { return false }
        model.noteSecondValue(series, time, until: simulator.now)
        cluster.figures[.refusedValue] += 1
        return true
    }

    private func newSamples() -> [Sample] {
        let now = process.wallClock
        var samples = (0..<Self.lateSeries).map { series in
            nextValue += 1
            return Sample(series: series, timestamp: now, value: nextValue)
        }
        if simulator.chance.happens(200) {
            // Uses each timestamp once, because a second value for it would be refused.
            let past = now - simulator.chance.number(in: 1...Self.longestLateness)
            if model.series[Self.lateSeries][past] == nil {
                nextValue += 1
                samples.append(Sample(series: Self.lateSeries, timestamp: past, value: nextValue))
            }
        }
        return samples
    }

    private static func body(_ samples: [Sample]) -> [UInt8] {
        var writer = WireWriter()
        for sample in samples {
            writer.series(
                [("__name__", "simulated"), ("series", String(sample.series))],
                [(sample.timestamp, sample.value)]
            )
        }
        return writer.compressed
    }

    // MARK: Queries

    /// Longer than a run, in seconds.
    private static let wholeRun: Int64 = 36_000

    /// Queries the samples of all series in a time range, and checks the answer.
    ///
    /// - Parameter length: The length of the range in seconds; by default it has all samples.
    /// - Returns: Whether there was an answer.
    func query(
        to querier: Endpoint<RingQuerier>? = nil,
        seconds length: Int64 = wholeRun
    ) async -> Bool {
        let target = querier ?? cluster.anyQuerier()
        let time = process.wallClock + (length == Self.wholeRun ? 60_000 : 0)
        let request = request("simulated[\(length)s]", from: time, to: time)
        guard
            let (result, question) = await ask(
                request,
                target,
                about: time - length * 1000 + 1..<time + 1
            )
        else { return false }
        await check(result, by: target.name, question)
        return true
    }

    func request(_ text: String, from start: Int64, to end: Int64, step: Int64 = 0) -> QueryRequest
    {
        QueryRequest(
            tenants: TenantSet(tenant),
            text: text,
            start: start,
            end: end,
            step: step,
            features: .standard
        )
    }

    /// The answer to a query, and what it must reflect; nil if the query fails.
    ///
    /// - Parameter times: The range of timestamps that the query reads.
    func ask(
        _ request: QueryRequest,
        _ target: Endpoint<RingQuerier>,
        about times: Range<Int64>
    ) async -> (QueryResult, SampleModel.Question)? {
        let start = simulator.now
        // Any querier may compute a part of the query, so use the oldest copy of the deletion requests among them.
        let deletionsReadAt = cluster.deletionsReadAt
        do {
            let result = try await cluster.query(request, from: process, to: target)
            cluster.figures.queriesAnswered += 1
            let isFromMemory = result.warnings.contains { !$0.hasPrefix("data loss") }
            let isLossSaid = result.warnings.contains { $0.hasPrefix("data loss") }
            if isLossSaid { cluster.figures[.lossWarning] += 1 }
            if isFromMemory { cluster.figures[.withoutDatabase] += 1 }
            process.note(
                "\(request.text) through \(target.name) is answered\(isFromMemory ? " from memory" : "")"
            )
            let question = SampleModel.Question(
                times: times,
                start: start,
                end: simulator.now,
                deletionsKnownAt: isFromMemory ? deletionsReadAt : start,
                mayLack: cluster.hasUnseenDamage,
                lost: isLossSaid ? lostTimes : []
            )
            return (result, question)
        } catch {
            cluster.figures.queriesFailed += 1
            process.note("query through \(target.name) failed: \(error)")
            return nil
        }
    }

    /// The times of this client's samples that arrived during the recorded losses.
    private var lostTimes: [Range<Int64>] {
        cluster.database.losses.filter {
            $0.affects(tenant, in: .all) && $0.cause != .objectsUnknown
        }
        .map { max(0, $0.range.start) - lateness..<$0.range.end }
    }

    private func check(
        _ result: QueryResult,
        by querier: String,
        _ question: SampleModel.Question
    ) async {
        guard case .matrix(let found) = result.value else {
            return cluster.fail("\(querier) did not answer a matrix")
        }
        var answers = Array(
            repeating: [(timestamp: Int64, value: Double)](),
            count: Self.seriesCount
        )
        for series in found {
            guard let name = series.labels.value(of: "series"), let number = Int(name),
                answers.indices.contains(number), answers[number].isEmpty
            else {
                return cluster.fail(
                    "\(querier) answered a series that was never written: \(series.labels)"
                )
            }
            answers[number] = zip(series.timestamps, series.values).map { ($0, $1) }
        }
        cluster.figures[.samples] += 1
        for number in answers.indices where number != uncheckedSeries {
            guard let fault = model.fault(of: answers[number], series: number, to: question) else {
                continue
            }
            let holders = await cluster.holders(of: fault.timestamps, series: number, of: tenant)
            return cluster.fail(
                "\(tenant), query through \(querier) since \(question.start / 1000) ms: \(fault.text); "
                    + "they are in \(holders)"
            )
        }
    }

    // MARK: Deletions

    /// Records that the database has lost its commits after `time`.
    ///
    /// A lost deletion takes effect again only when an ingester has repeated it.
    func doubtDeletions(since time: Int64) {
        doubtedAt = simulator.now
        model.doubtDeletions(since: time)
    }

    /// Deletes old samples of one series.
    ///
    /// Waits first until no write of these samples can be in progress.
    func delete() async {
        let number = simulator.chance.index(below: Self.lateSeries)
        let end = process.wallClock + 1
        let start = end - simulator.chance.number(in: 60_000...400_000)
        let pause = SimulatedNetwork.longestDelay * 3
        guard (try? await process.sleep(pause)) != nil else { return }
        let store = DatabaseClient(process: process, cluster: cluster)
        let askedAt = simulator.now
        model.noteDeletion(number, start..<end, askedAt: askedAt)
        do {
            _ = try await store.order(
                ["{__name__=\"simulated\",series=\"\(number)\"}"],
                of: tenant,
                in: TimeRange(start: start, end: end)
            )
            // Wait until the queriers' catalog caches have expired, as the deletion API does before it answers.
            try await process.sleep(SimulationSettings.catalogCacheTime)
            // If the database has gone back since the request, it may have lost the deletion despite its response.
            if doubtedAt < askedAt { model.noteDeleted(number, start..<end, at: simulator.now) }
            cluster.figures.deletions += 1
            process.note("deleted series \(number) from \(start) to \(end)")
        } catch {
            process.note("deletion of series \(number) may be lost: \(error)")
        }
    }
}
