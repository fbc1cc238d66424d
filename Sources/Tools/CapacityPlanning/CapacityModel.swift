/// Estimates the processes, memory, network bandwidth and database capacity that a cluster needs for a given load.
///
/// Every estimate is a measured cost times the load, plus the headroom specified in ``ProcessSizes``. The model covers
/// only costs that grow with the number of series, samples, tenants or processes.
package struct CapacityModel: Sendable, Equatable {
    package let load: ClusterLoad
    package let sizes: ProcessSizes
    package let figures: MeasuredFigures

    package init(
        load: ClusterLoad,
        sizes: ProcessSizes = ProcessSizes(),
        figures: MeasuredFigures = MeasuredFigures()
    ) {
        precondition(load.activeSeries > 0 && load.scrapeInterval > 0 && load.replicationFactor > 0)
        self.load = load
        self.sizes = sizes
        self.figures = figures
    }

    /// The number of samples per second that all ingesters receive together, counting each replica.
    package var copiesPerSecond: Double { load.samplesPerSecond * Double(load.replicationFactor) }

    // MARK: Distributors

    package var distributorCores: Double {
        // The cost was measured with a replication factor of 3. Half of that cost is for receiving a sample. The other
        // half is for sending the copies, and so scales with the replication factor.
        let copies = Double(load.replicationFactor) / 3
        return millions(load.samplesPerSecond) * figures.distributorSecondsPerMillion
            * (0.5 + 0.5 * copies) / sizes.utilization
    }

    /// The number of distributors: at least two, so that one can fail.
    package var distributors: Int { max(2, count(distributorCores / sizes.coresPerProcess)) }

    /// The memory in bytes that one distributor needs to remember the series that it has seen.
    ///
    /// The estimate assumes that each client always sends to the same distributor.
    package var distributorMemory: Double {
        load.activeSeries / Double(distributors) * figures.knownSeriesBytes
    }

    // MARK: Ingesters

    package var ingesters: Int {
        let copies = load.activeSeries * Double(load.replicationFactor)
        let bySeries = count(copies / sizes.seriesPerIngester)
        let byCores = count(ingesterCores / sizes.coresPerProcess)
        return max(load.replicationFactor, bySeries, byCores)
    }

    package var ingesterCores: Double {
        let taken = millions(copiesPerSecond) * figures.ingesterSecondsPerMillionCopies
        let stored = millions(load.samplesPerSecond) * figures.flushSecondsPerMillion
        return (taken + stored) / sizes.utilization
    }

    /// The memory in bytes that one ingester needs at the end of a time window.
    package var ingesterMemory: Double {
        let series = load.activeSeries * Double(load.replicationFactor) / Double(ingesters)
        let samples = sizes.window / load.scrapeInterval
        return series * (figures.seriesBytes + samples * figures.sampleBytesInMemory)
            / sizes.memoryUtilization
    }

    /// The disk space in bytes for one ingester's write-ahead log and its checkpoints.
    ///
    /// The log covers the current time window and the one being flushed. An old checkpoint stays until the new one is
    /// complete.
    package var ingesterDisk: Double {
        copiesPerSecond / Double(ingesters) * 2 * sizes.window
            * (figures.logBytesPerSample + figures.checkpointBytesPerSample)
    }

    // MARK: Queriers

    package var querierCores: Double {
        let read = millions(load.samplesPerSecond) * load.samplesReadPerSampleWritten
        let merged = millions(load.samplesPerSecond) * figures.compactionSecondsPerMillion
        return (read * figures.querySecondsPerMillion + merged) / sizes.utilization
    }

    /// The number of queriers: at least two, so that one can fail.
    package var queriers: Int { max(2, count(querierCores / sizes.coresPerProcess)) }

    // MARK: Network, bytes a second

    package var bytesFromSenders: Double { load.samplesPerSecond * figures.requestBytesPerSample }

    package var bytesToIngesters: Double { copiesPerSecond * figures.copyBytesPerSample }

    // MARK: Database

    /// The bytes per second written to the store, for flushed and merged blocks together.
    package var bytesIntoStore: Double {
        load.samplesPerSecond * (figures.flushedBytesPerSample + figures.mergedBytesPerSample)
    }

    /// The bytes per second of PostgreSQL's WAL in the steady state, when blocks are deleted as fast as they are added.
    package var databaseLogBytes: Double { bytesIntoStore * figures.databaseLogBytesPerByte }

    /// The size in bytes of all samples within the retention period, after their blocks have been merged.
    package var storedBytes: Double {
        load.samplesPerSecond * figures.mergedBytesPerSample * 86_400 * load.retentionDays
    }

    /// The number of blocks flushed per second.
    ///
    /// In each time window, every ingester flushes one block for each tenant whose series it holds.
    package var blocksPerSecond: Double {
        let shard = min(load.shardSize ?? .infinity, Double(ingesters))
        return load.tenants * shard / sizes.window
    }

    /// The bytes per second that all processes together read when they poll the ring.
    package var polledBytes: Double { polls * figures.bytesPerPoll }

    package var storeCores: Double {
        let stored = millions(load.samplesPerSecond) * figures.storeSecondsPerMillion
        let ring =
            polls * Double(ingesters) * figures.polledSecondsPerMember
            + Double(ingesters) / sizes.heartbeatInterval * figures.heartbeatSeconds
        return (stored + ring) / sizes.utilization
    }

    /// The number of times per second that all processes together poll the ring.
    private var polls: Double {
        Double(distributors + ingesters + queriers) / sizes.ringPollInterval
    }

    private func millions(_ value: Double) -> Double { value / 1_000_000 }

    private func count(_ value: Double) -> Int { Int(value.rounded(.up)) }
}
