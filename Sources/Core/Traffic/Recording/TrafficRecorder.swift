package import MetricsModel
internal import PromQL

/// Writes the samples of a ``Recording`` for some hours.
package struct TrafficRecorder: Sendable {
    /// Writes samples, and returns false if a series already has another sample at one of their times, or a later one.
    package typealias Write =
        @Sendable ([(labels: Labels, samples: SampleColumns)]) async throws -> Bool

    let reader: RecordingReader
    let write: Write

    private static let seriesPerWrite = 500

    private var recording: Recording { reader.recording }

    /// Writes the difference between the counts of the sources and what is recorded already.
    ///
    /// - Parameter hours: The end of each hour with the number of its samples, ascending.
    func record(_ hours: SampleColumns) async throws {
        guard let first = hours.timestamps.first, let last = hours.timestamps.last else { return }
        // The pass is chosen before anything is counted, so two processes that find the same difference write the same series.
        let pass = try await freePass(after: first - Slots.hour)
        let slots = Slots(first - Slots.hour...last, length: Recording.interval)
        let counts = try await recording.countSent(slots, reader.storage)
        let known = try await reader.count(slots, reader.storage.memory.part())
        let wanted = hours.timestamps.flatMap { slots.indices(in: $0 - Slots.hour...$0) }
        let ownPass = [LabelMatcher(name: Recording.passLabel, equals: "\(pass)")]
        let leftovers =
            known.flows.isEmpty
            ? known : try await reader.count(slots, matching: ownPass, reader.storage.memory.part())
        var batch = counts.doubts.map {
            (
                labels: labels([Recording.doubts.label: $0.string], Recording.doubts.name, pass),
                samples: hours
            )
        }
        var isWhole = true
        let gone = known.flows.filter { counts[$0.labels] == nil }.map {
            FlowCounts(labels: $0.labels)
        }
        for flow in counts.flows + gone {
            let series = difference(of: flow, from: known[flow.labels], in: wanted, of: slots, pass)
            // Ingesters do not notice every second value for a time, so the series of an interrupted attempt get none.
            guard series.isEmpty || leftovers[flow.labels] == nil else {
                isWhole = false
                continue
            }
            batch += series
            if batch.count >= Self.seriesPerWrite, try await !write(exchange(&batch, with: [])) {
                isWhole = false
            }
        }
        if !batch.isEmpty, try await !write(batch) { isWhole = false }
        // Zeros use up the pass without completing the hours, so that the next attempt corrects them in another one.
        let marks = SampleColumns(
            timestamps: hours.timestamps,
            values: hours.values.map { isWhole ? $0 : 0 }
        )
        guard try await write([(labels(.empty, Recording.hoursName, pass), marks)]), isWhole else {
            throw TrafficError(
                "an earlier attempt has left other samples, or the samples are too old"
            )
        }
    }

    /// The lowest pass whose series can take samples after a time in order.
    private func freePass(after start: Int64) async throws -> Int {
        let used = try await reader.storage.values(
            of: Recording.passLabel,
            matching: recording.selector(Recording.hoursName),
            in: TimeRange(start: start + 1, end: TimeRange.all.end)
        )
        let numbers = Set(used.compactMap { Int($0) })
        return (1...).first { !numbers.contains($0) } ?? 1
    }

    private func difference(
        of flow: FlowCounts,
        from known: FlowCounts?,
        in wanted: [Int],
        of slots: Slots,
        _ pass: Int
    ) -> [(labels: Labels, samples: SampleColumns)] {
        let buckets: Set<Bucket> =
            recording.hasBuckets ? Set(flow.rows.keys).union((known?.rows ?? [:]).keys) : [.whole]
        return buckets.compactMap { bucket in
            let (values, recorded) = (flow.rows[bucket], known?.rows[bucket])
            var samples = SampleColumns()
            for slot in wanted {
                let (end, value) = (slots[slot].upperBound, values?[slot] ?? 0)
                let change = value - (recorded?[slot] ?? 0)
                // A zero tells an idle workload from one without samples.
                let isNewlySeen =
                    !recording.hasBuckets && flow.coverage.contains(end)
                    && known?.coverage.contains(end - 1) != true
                if abs(change) > TrafficCounts.roundingError * max(1, value) || isNewlySeen {
                    samples.append(timestamp: end, value: change, start: 0)
                }
            }
            guard !samples.isEmpty else { return nil }
            let labels = labels(flow.labels, recording.metric, pass)
            guard recording.hasBuckets else { return (labels, samples) }
            let (lower, upper) = Recording.boundLabels
            return (
                labels.setting(lower, to: FloatText.api(bucket.lower)).setting(
                    upper,
                    to: FloatText.api(bucket.upper)
                ), samples
            )
        }
    }

    private func labels(_ own: Labels, _ metric: String, _ pass: Int) -> Labels {
        own.setting(Labels.metricName, to: metric).setting(Recording.idLabel, to: recording.id)
            .setting(Recording.passLabel, to: "\(pass)")
    }
}
