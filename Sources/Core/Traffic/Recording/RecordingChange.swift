internal import MetricsModel

/// The difference between a recording and a new count of its sources.
///
/// In a protected hour (see ``SourceHour/isProtected``), the change only adds counts for subjects that the recording
/// lacks in that hour. A subject is a workload in a cluster, a host, or an error budget.
struct RecordingChange {
    let known: TrafficCounts
    let counts: TrafficCounts
    /// For each subject (a workload in a cluster, a host, or a budget), the times at which the recording has counts of
    /// it.
    private var subjects: [Labels: Coverage] = [:]

    private static let workloadNames = LabelNameSet(["workload", "namespace", "cluster"])

    init(from known: TrafficCounts, to counts: TrafficCounts) {
        (self.known, self.counts) = (known, counts)
        for flow in known.flows {
            subjects[Self.subject(of: flow), default: Coverage()].add(flow.coverage)
        }
    }

    /// The newly counted flows, plus an empty flow for each flow that exists only in the recording.
    var flows: [FlowCounts] {
        counts.flows
            + known.flows.filter { counts[$0.labels] == nil }.map { FlowCounts(labels: $0.labels) }
    }

    /// Whether the new count has events in `hour` for a workload, host or budget that the recording lacks in that hour.
    func addsSubject(in hour: SourceHour) -> Bool {
        let slots = counts.slots.indices(in: hour.span)
        return counts.flows.contains {
            isNew($0, in: hour) && $0.rows.values.contains { $0[slots].sum > 0 }
        }
    }

    /// Whether the new count of a flow differs from its recorded count in `hour` by more than half an event.
    ///
    /// The differences of all buckets are added up. Flows that no longer have samples in that hour are ignored.
    func differs(in hour: SourceHour) -> Bool {
        let slots = counts.slots.indices(in: hour.span)
        func distance(_ flow: FlowCounts) -> Double {
            let recorded = known[flow.labels]?.rows ?? [:]
            return Set(flow.rows.keys).union(recorded.keys).reduce(0) { sum, bucket in
                let (new, old) = (flow.rows[bucket]?[slots].sum, recorded[bucket]?[slots].sum)
                return sum + abs((new ?? 0) - (old ?? 0))
            }
        }
        return counts.flows.contains {
            // Flows of good and bad events do not track when they have samples, so they are always compared.
            ($0.coverage.length(within: hour.span) > 0
                || [.good, .bad].contains(EventKind(of: $0)))
                && distance($0) > 0.5
        }
    }

    /// Returns the samples to write so that the recorded counts of `flow` in `hours` match its new counts.
    ///
    /// Each sample holds the difference between the new and the recorded count of one interval.
    func samples(
        of flow: FlowCounts,
        in hours: [SourceHour],
        hasBuckets: Bool
    ) -> [(Bucket, SampleColumns)] {
        let (slots, known) = (counts.slots, known[flow.labels])
        let wanted = hours.filter { !$0.isProtected || isNew(flow, in: $0) }.flatMap {
            slots.indices(in: $0.span)
        }
        let buckets: Set<Bucket> =
            hasBuckets ? Set(flow.rows.keys).union((known?.rows ?? [:]).keys) : [.whole]
        return buckets.compactMap { bucket in
            let (values, recorded) = (flow.rows[bucket], known?.rows[bucket])
            var samples = SampleColumns()
            for slot in wanted {
                let (end, value) = (slots[slot].upperBound, values?[slot] ?? 0)
                let change = value - (recorded?[slot] ?? 0)
                // Zeros are written too, to distinguish an idle workload from a workload without samples.
                let isNewlySeen =
                    !hasBuckets && flow.coverage.contains(end)
                    && known?.coverage.contains(end - 1) != true
                if abs(change) > TrafficCounts.roundingError * max(1, value) || isNewlySeen {
                    samples.append(timestamp: end, value: change, start: 0)
                }
            }
            return samples.isEmpty ? nil : (bucket, samples)
        }
    }

    private func isNew(_ flow: FlowCounts, in hour: SourceHour) -> Bool {
        // Never add events from intervals without samples to a protected hour. The samples of such an hour may have
        // been removed, and their absence would then be recorded as an outage.
        EventKind(of: flow)?.isInGap != true
            && subjects[Self.subject(of: flow)]?.length(within: hour.span) ?? 0 == 0
    }

    private static func subject(of flow: FlowCounts) -> Labels {
        let labels = flow.labels
        guard labels.value(of: EventKind.label) == nil else {
            return labels.setting(EventKind.label, to: "")
        }
        return labels.value(of: "workload") == nil
            ? ["host": labels.first(of: "host")] : labels.keeping(workloadNames)
    }
}
