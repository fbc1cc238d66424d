package import MetricsModel
internal import PromQL

/// Writes the samples of a ``Recording`` for some hours.
package struct TrafficRecorder: Sendable {
    /// Writes samples, and returns false if they conflict with stored samples.
    ///
    /// They conflict if their series already has a different sample at the same time, or a later sample.
    package typealias Write =
        @Sendable ([(labels: Labels, samples: SampleColumns)]) async throws -> Bool

    let reader: RecordingReader
    let write: Write

    private static let seriesPerWrite = 500
    private static let warning =
        "Series of this or an earlier time may be deleted or have expired, so the recorded counts are no longer corrected. If samples arrived late or were imported, the counts may be too high or too low."

    private var recording: Recording { reader.recording }

    /// Writes the difference between the counts of the sources and what is recorded already.
    ///
    /// - Returns: The end of the last hour that was written; nil if all hours are protected and stay as they are.
    func record(_ candidates: [SourceHour]) async throws -> Int64? {
        guard let start = candidates.first?.span.lowerBound, let end = candidates.last?.end else {
            return nil
        }
        // Choose the pass number before counting. Two processes that find the same difference then have the same pass
        // number. They write the difference to the same series, so it is not counted twice.
        let pass = try await freePass(after: start)
        let slots = Slots(start...end, length: Recording.interval)
        let counts = try await recording.countSent(slots, reader.storage)
        let known = try await reader.count(slots, reader.storage.memory.part())
        let change = RecordingChange(from: known, to: counts)
        // An import is normally detected because it raises the number of samples in an hour. That number does not rise
        // if more samples have expired than the import has added, so compare the event counts too.
        let candidates = candidates.map { hour in
            var hour = hour
            if hour.mayHideImport,
                change.differs(in: hour) || counts.hasDoubt(UnreadHistory.warning, in: hour.span)
            {
                hour.needsWarning = true
            }
            return hour
        }
        let warning = [LabelMatcher(name: Recording.doubts.label, equals: Self.warning)]
        let warned =
            candidates.contains(where: \.needsWarning)
            ? try await reader.samples(
                of: Recording.doubts.name,
                matching: warning,
                in: slots.range
            ) : [:]
        let hours = candidates.filter {
            !$0.isProtected || $0.needsWarning && warned[$0.end] == nil
                || change.addsSubject(in: $0)
        }
        guard !hours.isEmpty else { return nil }
        let isWhole = try await write(change, in: hours, pass)
        // After a conflict, write 0 as each hour's sample of `Recording.hoursName`. The pass number is then in use, but
        // the hours are not marked as complete, so the next attempt corrects them in a new pass.
        guard
            try await write(
                series(Recording.hoursName, of: hours, pass) { isWhole ? $0.nextMark : 0 }
            ), isWhole
        else {
            throw TrafficError("an earlier attempt has left other samples")
        }
        return hours.last?.end
    }

    /// Writes a change, and returns false if it conflicts with existing samples.
    private func write(
        _ change: RecordingChange,
        in hours: [SourceHour],
        _ pass: Int
    ) async throws -> Bool {
        let (known, ownPass) = (
            change.known, [LabelMatcher(name: Recording.passLabel, equals: "\(pass)")]
        )
        let leftovers =
            known.flows.isEmpty
            ? known
            : try await reader.count(known.slots, matching: ownPass, reader.storage.memory.part())
        let (name, label) = Recording.doubts
        var batch = series(
            Recording.seriesName,
            of: hours.filter { $0.recordedSeries != $0.series },
            pass,
            value: { ($0.recordedSeries?.withoutChecksum ?? $0.series).value }
        )
        batch += series(
            name,
            [label: Self.warning],
            of: hours.filter { $0.isProtected || $0.needsWarning },
            pass,
            value: \.nextMark
        )
        for text in change.counts.doubts {
            batch += series(
                name,
                [label: text.string],
                of: hours.filter {
                    !$0.isProtected && change.counts.hasDoubt(text, in: $0.span)
                },
                pass,
                value: \.nextMark
            )
        }
        var isWhole = true
        for flow in change.flows {
            let rows = change.samples(of: flow, in: hours, hasBuckets: recording.hasBuckets)
            // Skip the flows that an interrupted attempt has already written in this pass. Writing them again would be
            // unsafe, because ingesters do not always detect a duplicate timestamp.
            guard rows.isEmpty || leftovers[flow.labels] == nil else {
                isWhole = false
                continue
            }
            batch += rows.map {
                (
                    labels(
                        flow.labels,
                        recording.metric,
                        pass,
                        bucket: recording.hasBuckets ? $0 : nil
                    ), $1
                )
            }
            if batch.count >= Self.seriesPerWrite, try await !write(exchange(&batch, with: [])) {
                isWhole = false
            }
        }
        if !batch.isEmpty, try await !write(batch) { isWhole = false }
        return isWhole
    }

    /// Returns the lowest pass number that has no sample of ``Recording/hoursName`` after `start`.
    ///
    /// With that pass number, the new samples can be appended to their series in time order.
    private func freePass(after start: Int64) async throws -> Int {
        let used = try await reader.storage.values(
            of: Recording.passLabel,
            matching: recording.selector(Recording.hoursName),
            in: TimeRange(start: start + 1, end: TimeRange.all.end)
        )
        let numbers = Set(used.compactMap { Int($0) })
        return (1...).first { !numbers.contains($0) } ?? 1
    }

    /// Returns one series of `metric` with a sample at the end of each of `hours`; the result is empty if `hours` is
    /// empty.
    private func series(
        _ metric: String,
        _ own: Labels = .empty,
        of hours: [SourceHour],
        _ pass: Int,
        value: (SourceHour) -> Double
    ) -> [(labels: Labels, samples: SampleColumns)] {
        hours.isEmpty
            ? []
            : [
                (
                    labels(own, metric, pass),
                    SampleColumns(timestamps: hours.map(\.end), values: hours.map(value))
                )
            ]
    }

    private func labels(
        _ own: Labels,
        _ metric: String,
        _ pass: Int,
        bucket: Bucket? = nil
    ) -> Labels {
        let labels = own.setting(Labels.metricName, to: metric).setting(
            Recording.idLabel,
            to: recording.id
        ).setting(Recording.passLabel, to: "\(pass)")
        guard let bucket else { return labels }
        let (lower, upper) = Recording.boundLabels
        return labels.setting(lower, to: FloatText.api(bucket.lower)).setting(
            upper,
            to: FloatText.api(bucket.upper)
        )
    }
}
