package import MetricsModel
internal import PromQL

/// Each hour is counted twice, and the series of both passes add up.
package enum RecordingPass: String, CaseIterable, Sendable {
    case first = "1"
    /// Records what late samples have added since the first pass.
    case second = "2"

    /// How long after its end an hour is recorded, in milliseconds.
    var delay: Int64 { self == .first ? 15 * Slots.minute : 25 * Slots.hour }
}

/// Makes the samples of ``Recordings``.
///
/// It goes from the oldest hour to the newest, so no sample is out of order. Its only state is the series of recorded hours.
package struct TrafficRecorder: Sendable {
    package typealias Write =
        @Sendable ([(labels: Labels, samples: SampleColumns)]) async throws -> Void

    private let storage: any TrafficStorage
    private let pass: RecordingPass

    /// The most milliseconds that one call records.
    private static let stepLength = 6 * Slots.hour
    private static let seriesPerWrite = 500

    package init(_ pass: RecordingPass, of storage: any TrafficStorage) {
        (self.pass, self.storage) = (pass, storage)
    }

    /// Records the next hours that are due, and returns their end; nil if there are none.
    package func recordNext(at now: Int64, write: Write) async throws -> Int64? {
        var due = (now - pass.delay).roundedDown(to: Slots.hour)
        if pass == .second { due = min(due, try await lastHour(of: .first, at: now) ?? 0) }
        guard
            let start = try await firstHourWithSamples(
                from: try await lastHour(of: pass, at: now) ?? 0,
                before: due
            )
        else { return nil }
        var range = start...min(due, start.roundedDown(to: Self.stepLength) + Self.stepLength)
        // While a sender is behind, the hours that it has not reached stay unrecorded.
        while range.length > Slots.hour,
            try await !hasSamples(range.upperBound - Slots.hour...range.upperBound)
        {
            range = start...range.upperBound - Slots.hour
        }
        // The last hour of a sender that has stopped is recorded a day later, because the sender may still catch up.
        if range.upperBound > now - RecordingPass.second.delay,
            try await !hasSamples(range.upperBound...now)
        {
            guard range.length > Slots.hour else { return nil }
            range = start...range.upperBound - Slots.hour
        }
        for measure in Recordings.measures {
            try await record(measure, Slots(range, length: Recordings.interval), write)
        }
        try await write([marks([Labels.metricName: Recordings.hoursName], in: range)])
        guard try await lastHour(of: pass, at: now) ?? .min >= range.upperBound else {
            throw TrafficError(
                "the recordings cannot be read back; check that no relabelling, retention or deletion removes engram:recorded:*"
            )
        }
        return range.upperBound
    }

    /// A series with a sample at the end of each hour.
    private func marks(
        _ labels: Labels,
        in range: ClosedRange<Int64>
    ) -> (labels: Labels, samples: SampleColumns) {
        let hours = Array(Slots(range, length: Slots.hour).edges.dropFirst())
        return (
            labels.setting(Recordings.passLabel, to: pass.rawValue),
            SampleColumns(timestamps: hours, values: hours.map { _ in 1 })
        )
    }

    private func lastHour(of pass: RecordingPass, at now: Int64) async throws -> Int64? {
        for start in [now - pass.delay - 3 * Slots.hour, 0] {
            let hours = try await Recordings(storage: storage).hours(
                of: pass,
                in: TimeRange(start: start, end: now)
            )
            if let last = hours.last { return last }
        }
        return nil
    }

    private func firstHourWithSamples(from start: Int64, before end: Int64) async throws -> Int64? {
        guard start < end else { return nil }
        if try await hasSamples(start...start + Slots.hour) { return start }
        guard try await hasSamples(start...end) else { return nil }
        var (low, high) = (start, end)
        while high - low > Slots.hour {
            let middle = ((low + high) / 2).roundedDown(to: Slots.hour)
            if try await hasSamples(low...middle) { high = middle } else { low = middle }
        }
        return low
    }

    private func hasSamples(_ span: ClosedRange<Int64>) async throws -> Bool {
        try await storage.hasSamples(of: [.requests, .connections, .tcpBytes], in: span)
    }

    private func record(_ measure: Measure, _ slots: Slots, _ write: Write) async throws {
        let selection = TrafficSelection(kind: .istio, measure: measure)
        let counts = try await TrafficCounter(storage: storage).countSent(selection, in: slots)
        let known =
            pass == .second
            ? try await Recordings(storage: storage).count(selection, slots, storage.memory.part())
            : nil
        var batch = (Mesh.volumes.contains(measure) ? counts.doubts : []).map {
            marks(
                [
                    Labels.metricName: Recordings.doubts.name, Recordings.doubts.label: $0.string,
                    "of": measure.rawValue,
                ],
                in: slots.range
            )
        }
        for flow in counts.flows {
            let rows =
                measure.hasBuckets || !flow.rows.isEmpty
                ? flow.rows : [.whole: Array(repeating: 0, count: slots.count)]
            for (bucket, values) in rows {
                let recorded = known?[flow.labels]?.rows[bucket]
                var samples = SampleColumns()
                for (slot, value) in values.enumerated() {
                    let new = value - (recorded?[slot] ?? 0)
                    // A zero tells an idle workload from one without samples.
                    let isIdle =
                        pass == .first && !measure.hasBuckets
                        && flow.coverage.contains(slots[slot].upperBound)
                    if new > 1e-9 * value || isIdle {
                        samples.append(timestamp: slots[slot].upperBound, value: new, start: 0)
                    }
                }
                if !samples.isEmpty {
                    batch.append((labels(flow.labels, measure, bucket), samples))
                }
            }
            if batch.count >= Self.seriesPerWrite { try await write(exchange(&batch, with: [])) }
        }
        if !batch.isEmpty { try await write(batch) }
    }

    private func labels(_ flow: Labels, _ measure: Measure, _ bucket: Bucket) -> Labels {
        let labels = flow.setting(Labels.metricName, to: Recordings.name(of: measure)).setting(
            Recordings.passLabel,
            to: pass.rawValue
        )
        guard measure.hasBuckets else { return labels }
        return labels.setting(Recordings.boundLabels.lower, to: FloatText.api(bucket.lower))
            .setting(Recordings.boundLabels.upper, to: FloatText.api(bucket.upper))
    }
}
