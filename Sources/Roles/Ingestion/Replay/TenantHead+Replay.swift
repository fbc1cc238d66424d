internal import ClusterInterface
internal import HeadStorage
internal import MetricsModel
internal import WriteAheadLog

extension TenantHead {
    /// Reapplies a log record, unless the checkpoint already includes that record.
    func replay(_ record: LogRecord, at position: LogPosition) {
        state.withLock { state in
            guard position >= state.restored.start else { return }
            switch record {
            case .samples(let samples): state.replay(samples, at: position)
            case .cutBegun(_, let id, let before):
                guard state.head.beginCut(id: id, before: before) else { return }
                state.pendingCuts.append(id)
            case .cutFinished(_, let id):
                state.head.finishCut(id, removingSeriesIdleSince: .min)
                state.pendingCuts.removeAll { $0 == id }
                state.sharedCuts[id] = nil
                state.cutProgress[id] = nil
            case .exemplars(_, let exemplars):
                state.replay(exemplars, seed, segment: position.segment)
            case .metadata(_, let entries):
                state.replay(entries, segment: position.segment)
            }
        }
    }

    /// Replays an exemplar or metadata record that is stored in a checkpoint.
    ///
    /// - Parameter segment: The oldest log segment that may also contain these exemplars or this metadata.
    func restore(_ record: LogRecord, segment: UInt64) {
        state.withLock { state in
            switch record {
            case .exemplars(_, let exemplars): state.replay(exemplars, seed, segment: segment)
            case .metadata(_, let entries): state.replay(entries, segment: segment)
            case .samples, .cutBegun, .cutFinished: return
            }
        }
    }
}

extension TenantHead.State {
    /// Frees the state that only the replay needs, and records which cuts are still pending after the replay.
    mutating func forgetReplay() {
        replayedCuts = Set(pendingCuts)
        replayed.forget()
        restored = RestoredSeries()
        loggedTwice = []
    }

    /// Restores exemplars.
    ///
    /// If they are in blocks already, they will be stored again, and queries count them once.
    fileprivate mutating func replay(
        _ logged: [LoggedExemplar],
        _ seed: TenantSeed,
        segment: UInt64
    ) {
        var fingerprints: [UInt: Fingerprint] = [:]
        for logged in logged {
            let fingerprint =
                fingerprints[logged.seriesAddress] ?? Fingerprint(seed: seed, labels: logged.series)
            fingerprints[logged.seriesAddress] = fingerprint
            _ = exemplars.append(
                logged.exemplar,
                to: fingerprint,
                labels: logged.series,
                segment: segment
            )
        }
    }

    fileprivate mutating func replay(_ entries: [SeenMetadata], segment: UInt64) {
        for entry in entries { _ = metadata.observe(entry, segment: segment) }
    }

    fileprivate mutating func replay(_ samples: LoggedSamples, at position: LogPosition) {
        if let removal = samples.removal { return replay(removal) }
        if let withdrawn = samples.withdrawn { return replay(withdrawn, at: position) }
        let segment = position.segment
        define(samples, segment: segment)
        recent.noteNewest(samples.timestamps.max() ?? .min)
        var references = replayed.series(of: samples.references, in: segment)
        let included = restored.series(including: position)
        if !included.isEmpty {
            for index in references.indices {
                guard let number = references[index]?.number else { continue }
                if included.contains(number) { references[index] = nil }
            }
        }
        head.prefetch(references)
        for index in references.indices {
            guard let series = references[index] else { continue }
            let outcome = head.append(
                timestamp: samples.timestamps[index],
                value: samples.values[index],
                to: series,
                lateWindow: .max,
                now: 0,
                segment: segment
            )
            if case .duplicate = outcome { noteLoggedTwice(series, at: samples.timestamps[index]) }
        }
        for sample in samples.others {
            guard let series = replayed[sample.reference, in: segment],
                !included.contains(series.number)
            else { continue }
            recent.noteNewest(sample.timestamp)
            if case .duplicate = head.replay(sample, to: series, segment: segment) {
                noteLoggedTwice(series, at: sample.timestamp)
            }
        }
    }

    private mutating func noteLoggedTwice(_ series: SeriesReference, at timestamp: Int64) {
        loggedTwice.insert(RepeatedSamples.key(head.fingerprint(of: series), timestamp))
    }

    private mutating func replay(_ withdrawn: WithdrawnSamples, at position: LogPosition) {
        guard let series = head.reference(of: withdrawn.series),
            !restored.series(including: position).contains(series.number)
        else { return }
        var own = withdrawn
        own.samples.removeAll { loggedTwice.contains(RepeatedSamples.key(withdrawn.series, $0)) }
        head.withdraw(own)
    }

    /// Finds or creates the series that a record defines.
    fileprivate mutating func define(_ samples: LoggedSamples, segment: UInt64) {
        guard !samples.definitions.isEmpty else { return }
        // Look the series up first. Each segment defines all its series again, so most already exist from earlier
        // segments.
        var known: [SeriesReference?] = []
        head.lookUp(samples.definitions.map(\.fingerprint), into: &known)
        samples.keys.withUnsafeBufferPointer { keys in
            for (index, definition) in samples.definitions.enumerated() {
                var series = known[index]
                if series == nil {
                    let key = UnsafeBufferPointer(rebasing: keys[definition.key])
                    // Errors can be ignored, because only series that the head accepted were logged. The thread that
                    // read the record has already checked the key.
                    series = try? head.createSeries(
                        definition.fingerprint,
                        key: key,
                        isValid: true
                    )
                }
                replayed.define(definition.reference, series, in: segment)
            }
        }
    }
}

extension Head {
    /// Appends a sample that is not a plain float.
    fileprivate mutating func replay(
        _ sample: LoggedSample,
        to series: SeriesReference,
        segment: UInt64
    ) -> AppendOutcome {
        switch sample.value {
        case .float(let value):
            append(
                timestamp: sample.timestamp,
                value: value,
                start: sample.start,
                to: series,
                lateWindow: .max,
                now: 0,
                segment: segment
            )
        case .histogram(let histogram):
            append(
                timestamp: sample.timestamp,
                histogram: histogram,
                start: sample.start,
                to: series,
                lateWindow: .max,
                now: 0,
                segment: segment
            )
        }
    }
}
