import ProcessSupport
import TestSupport
import Testing

extension EnduranceTests {
    /// `make chaos MINUTES=10` and `make outage MINUTES=30` run these for longer.
    @Suite(.enabled(if: ThrowawayPostgres.unavailableReason == nil, "PostgreSQL is not installed"))
    struct ChaosTests {}
}

extension EnduranceTests.ChaosTests {
    /// How many of the newest requests are queried while the database is away.
    private static let recentCount = 10

    @Test(.timeLimit(.minutes(180)))
    func `whatever breaks, no acknowledged sample is lost or missing in a query`() throws {
        let report = ChaosReport()
        var host: IsolatedHost?
        do {
            host = try IsolatedHost()
        } catch {
            report.note("no host is cut off, the machine allows no network of its own: \(error)")
        }
        let cluster = try ChaosCluster(host: host, hasStandby: true)
        let load = ChaosLoad(cluster, tenants: 4)
        report.note("the cluster is ready; seed \(ChaosSettings.seed)")
        let run = ChaosRun(cluster, report, seed: ChaosSettings.seed)
        let (writes, reads) = try load.run {
            try run.run(seconds: ChaosSettings.chaosSeconds)
            try load.awaitWriters(report)
        }
        report.figures(load.books, writes)
        report.figures(reads)
        report.note(
            "events: "
                + run.counts.map { "\($0.key) \($0.value)" }.sorted().joined(separator: ", ")
        )
        #expect(Set(writes.refusals.keys).isSubset(of: [429, 503]), "\(writes.texts)")
        #expect(reads.faults.isEmpty)
        #expect(reads.warnedQueries.allSatisfy { run.databaseOutages.contains(where: $0.overlaps) })
        #expect(Set(reads.failures.keys).isSubset(of: ["503", "no connection"]))
        #expect(reads.answered > reads.failedCount)
        #expect(load.books.allSatisfy { $0.acknowledgedCount == $0.count })

        try load.checkEverything(report, "at the end")
        try cluster.flush()
        try load.checkEverything(report, "after a flush")
    }

    @Test(.timeLimit(.minutes(180)))
    func `without the database recent queries are complete, and all samples are stored later`()
        throws
    {
        let report = ChaosReport()
        let cluster = try ChaosCluster()
        let load = ChaosLoad(cluster, tenants: 2)
        report.note("the cluster is ready")
        let before = try load.run {
            sleepSeconds(6)
            try cluster.flush()
            let flushedAt = Moment.now
            // Wait until the queries for recent samples no longer reach back to the flush.
            sleepSeconds(8)
            try Self.awaitRecentInMemory(load.books, flushedAt: flushedAt)
        }
        #expect(before.writes.refusals.isEmpty, "\(before.writes.texts)")
        #expect(before.reads.faults.isEmpty && before.reads.failures.isEmpty)
        #expect(before.reads.warnedQueries.isEmpty)
        let old = 0...8
        // The number of write requests before the outage; it must grow during the outage.
        let flushed = load.books[0].count

        report.note("PostgreSQL stops")
        cluster.postgres.stopImmediately()
        let stopped = report.seconds
        let books = load.books
        var refusal = ChaosReader.Outcome()
        var ownReads = ChaosReader.Outcome()
        var outage = try load.run(recent: Self.recentCount) {
            // The error for an old range names the earliest available time only if the ingesters report their times
            // within half a second, so retry until it does.
            try eventually(within: 60, "refusal that names a time", every: 0.1) {
                refusal = ChaosReader.Outcome()
                load.reader.ask(
                    "count_over_time",
                    of: books[0],
                    old,
                    port: cluster.queriers[0].port,
                    &refusal
                )
                guard let text = refusal.failures["503"]?.text else { return true }
                return text.contains("without it only samples from ")
            }
            // The test can end the outage as soon as a flush has failed on each ingester, which may happen at once. So
            // first make sure that some writes and queries run.
            try load.awaitWriters(report)
            var random = SeededGenerator(seed: ChaosSettings.seed)
            for _ in 0...10 { load.reader.ask(&ownReads, recent: Self.recentCount, using: &random) }
            try Self.awaitFailedFlushes(cluster, within: 180)
            report.note("a flush has failed on each ingester")
            let least = ChaosSettings.outageSeconds ?? 0
            while report.seconds - stopped < least { sleepSeconds(1) }
        }
        outage.reads.add(ownReads)
        let due = Moment.now / Int64(1000 * ChaosCluster.blockSeconds)
        report.note("PostgreSQL was away for \(Int(report.seconds - stopped)) s")
        report.figures(books, outage.writes)
        report.figures(outage.reads)
        #expect(outage.writes.refusals.isEmpty, "\(outage.writes.texts)")
        #expect(outage.writes.brokenConnections == 0)
        #expect(outage.reads.faults.isEmpty)
        #expect(outage.reads.failures.isEmpty, "\(outage.reads.failures)")
        #expect(outage.reads.withoutStore > 0 && outage.reads.answered > 10)
        #expect(books.allSatisfy { $0.count > flushed })
        let text = refusal.failures["503"]?.text ?? ""
        #expect(refusal.failedCount == 1)
        #expect(text.contains("the store does not answer"), "\(text)")
        #expect(text.contains("without it only samples from "), "\(text)")
        report.note("an older range: \(text)")

        try cluster.postgres.startAgain()
        let back = report.seconds
        let border = due * Int64(1000 * ChaosCluster.blockSeconds)
        for book in books {
            let wanted = (0..<book.count).count { book.time(of: $0) < border }
            try eventually(within: 400, "blocks of all of \(book.tenant)", every: 0.5) {
                try cluster.storedSamples(of: book.tenant, before: border)
                    >= wanted * SampleBook.seriesCount
            }
        }
        report.note("all windows are stored \(Int(report.seconds - back)) s after its return")
        try cluster.awaitReady()
        // A querier stays ready during an outage, and may take a second to reconnect.
        for querier in cluster.queriers {
            try eventually(
                within: ChaosCluster.reconnectSeconds,
                "the store in \(querier.log)",
                every: 0.1
            ) {
                var read = ChaosReader.Outcome()
                load.reader.ask("count_over_time", of: books[0], old, port: querier.port, &read)
                #expect(read.faults.isEmpty)
                return read.failedCount == 0
            }
        }
        try load.checkEverything(report, "after the outage")
        for ingester in cluster.ingesters { #expect(try ingester.stop(within: 120) == 0) }
        for ingester in cluster.ingesters { try ingester.launch() }
        try cluster.awaitReady()
        try load.checkEverything(report, "all from blocks")
    }

    /// Waits until the newest writes' samples are all unflushed and the current window has over five seconds left.
    ///
    /// - Parameter flushedAt: When the last flush on request ended, in milliseconds since the Unix epoch.
    private static func awaitRecentInMemory(_ books: [SampleBook], flushedAt: Int64) throws {
        let window = Int64(1000 * ChaosCluster.blockSeconds)
        try eventually(within: 120, "recent samples that are all in memory", every: 0.1) {
            let now = Moment.now
            let windowStart = now / window * window
            guard now - windowStart < window - 5000 else { return false }
            let earliest = max(flushedAt, windowStart)
            return books.allSatisfy { $0.time(of: $0.settled - recentCount) > earliest }
        }
    }

    /// Waits until each ingester has failed to store a window that was due.
    private static func awaitFailedFlushes(
        _ cluster: ChaosCluster,
        within seconds: Double
    ) throws {
        for ingester in cluster.ingesters {
            try eventually(within: seconds, "a flush that fails in \(ingester.log)", every: 0.5) {
                let count = try ingester.metric("engram_ingester_flush_failures_total")
                return count > 0
            }
        }
    }
}
