package import JSONCoding
internal import MetricsModel

/// The health of all workloads, or of a single workload or host, in a time range.
///
/// `docs/guides/mesh.md` describes the JSON of the report.
package struct ServiceReport: Sendable {
    /// The kind of metrics to use; if it is nil or has no samples in the range, the first kind with samples is used.
    package var kind: MetricKind?
    /// The workload or host to report on; nil for all workloads.
    package var party: Party?
    /// The pattern for a workload's service name in traces, from the setting `ui.traceService`.
    package var traceService = ""
    private let range: ClosedRange<Int64>

    /// A report on one workload also reads the latency of at most this many other workloads of the same app.
    private static let maximumSiblings = 8

    package init(range: ClosedRange<Int64>) { self.range = range }

    /// Returns the report, and sentences that say why its numbers may be wrong.
    package func make(
        from storage: any TrafficStorage
    ) async throws -> (data: JSON, warnings: [String]) {
        try TrafficCounter.check(range)
        let kinds = try await MetricKind.all(
            in: TimeRange(start: range.lowerBound - 5 * Slots.minute, end: range.upperBound + 1),
            of: storage
        )
        guard let kind = kinds.first(where: { $0 == self.kind }) ?? kinds.first else {
            return (["kinds": kinds], [])
        }
        let (counter, slots) = (TrafficCounter(storage: storage), Timeline.slots(of: range))
        var (volumes, sampled) = ([(Measure, TrafficCounts)](), Coverage())
        for measure in Mesh.volumes {
            let counts = try await counter.count(
                TrafficSelection(kind: kind, measure: measure),
                in: slots
            )
            volumes.append((measure, counts))
            sampled.add(counts.sampled)
        }
        let timeline = Timeline(
            slots,
            sampled: sampled,
            interval: volumes.map(\.1.interval).max() ?? 0
        )
        let mesh = try await storage.compute { [volumes] in try Mesh(kind, volumes, check: $0) }
        let durations = try await durations(in: mesh, timeline.cells, counter)
        let doubts =
            Set((volumes + durations).flatMap(\.1.doubts)).sorted().map(\.string)
            + limitations(of: timeline, kind, storage)
        let isIncomplete = await storage.mayLackSamples(
            in: TimeRange(start: range.lowerBound, end: range.upperBound)
        )
        var data = head(mesh, kinds, timeline).appending(
            try await body(
                mesh,
                durations,
                timeline,
                hasDoubts: isIncomplete || !doubts.isEmpty,
                counter
            )
        )
        if let party {
            let leads = TraceLeads(node: mesh[party], mesh: mesh, pattern: traceService)
            data = data.appending([
                "traces": try await leads.json(among: kinds, in: timeline.cells, from: storage)
            ])
        }
        // Keep `volumes` alive until here, because it holds the memory charge for the mesh's flows.
        extendLifetime(volumes)
        return (data, doubts)
    }

    private func limitations(
        of timeline: Timeline,
        _ kind: MetricKind,
        _ storage: any TrafficStorage
    ) -> [String] {
        var texts: [String] = []
        if range.length < timeline.interval * 9 / 10 {
            texts.append(
                "The range is shorter than the time between two samples, so its rates may be far too high or too low."
            )
        }
        if kind == .istio, !storage.isWholeTenant,
            timeline.observed.lowerBound - range.lowerBound > Slots.hour
        {
            texts.append(
                "Recordings are read only for one whole tenant, which may show more of this range."
            )
        }
        return texts
    }

    private func head(_ mesh: Mesh, _ kinds: [MetricKind], _ timeline: Timeline) -> JSON {
        let flows = mesh.nodes.values.lazy.flatMap(\.incoming)
        let isOneSided = !flows.isEmpty && flows.allSatisfy { $0.flow.reporter == "destination" }
        let remarks = [
            mesh.kind.remark,
            isOneSided
                ? "These are the requests seen by receivers: those that never arrived are missing."
                : nil,
        ]
        return [
            "kinds": kinds, "kind": mesh.kind.id, "has_callers": mesh.kind.hasCallers,
            "remarks": remarks.compactMap(\.self),
            "start": JSON(time: timeline.observed.lowerBound),
            "end": JSON(time: timeline.observed.upperBound),
            "interval": (timeline.interval + 500) / 1000,
            "cells": timeline.cells.edges.map { JSON(time: $0) },
        ]
    }

    private func body(
        _ mesh: Mesh,
        _ durations: [(Measure, TrafficCounts)],
        _ timeline: Timeline,
        hasDoubts: Bool,
        _ counter: TrafficCounter
    ) async throws -> JSON {
        var attempts: TrafficCounts?
        if let party, party.kind == .workload {
            let selection = TrafficSelection(
                kind: mesh.kind,
                measure: .attempts,
                matchers: party.matchers(asCaller: false)
            )
            attempts = try await counter.count(selection, in: timeline.slots)
        }
        return try await counter.storage.compute { [attempts] check in
            var mesh = mesh
            var seen: [Measure: Set<Labels>] = [:]
            for (measure, counts) in durations {
                try mesh.add(
                    counts.flows.filter { seen[measure, default: []].insert($0.labels).inserted },
                    of: measure,
                    check: check
                )
            }
            return try withoutActuallyEscaping(check) { check in
                let maker = RowMaker(
                    mesh: mesh,
                    timeline: timeline,
                    memory: counter.storage.memory,
                    check: check
                )
                guard let party else { return try Overview(maker, hasDoubts: hasDoubts).json() }
                return try WorkloadReport(mesh[party], attempts: attempts?.flows ?? [], maker)
                    .json()
            }
        }
    }

    /// Counts the durations of requests.
    ///
    /// For a single workload, only the flows that its report shows are counted. This saves work, because most series
    /// are histogram buckets.
    private func durations(
        in mesh: Mesh,
        _ cells: Slots,
        _ counter: TrafficCounter
    ) async throws -> [(Measure, TrafficCounts)] {
        var selections: [(matchers: [LabelMatcher], flows: [CountedFlow])] = [
            ([], mesh.nodes.values.flatMap(\.incoming))
        ]
        if let node = party.map({ mesh[$0] }) {
            let others = mesh.siblings(of: node).filter { $0.party != node.party }.prefix(
                Self.maximumSiblings
            )
            selections =
                ([node] + others).map { ($0.party.matchers(asCaller: false), $0.incoming) }
                + [(node.party.matchers(asCaller: true), node.outgoing)]
        }
        var found: [(Measure, TrafficCounts)] = []
        for (matchers, flows) in selections {
            let busy = flows.filter { $0.measure == .requests && $0.total > 0 }
            for measure in [Measure.durations, .durationSum] where !busy.isEmpty {
                let counts = try await counter.count(
                    TrafficSelection(kind: mesh.kind, measure: measure, matchers: matchers),
                    in: cells
                )
                found.append((measure, counts))
                // Skip the duration sums if all flows have buckets. The sums are needed only to compute the mean
                // duration of flows whose buckets were dropped.
                if busy.allSatisfy({ counts[$0.counts.labels]?.rows.isEmpty == false }) { break }
            }
        }
        return found
    }
}
