package import ClusterInterface
package import MetricsModel

/// The client's side of each ``IngesterMethod`` except `write`.
extension RemoteIngesterClient {
    package func select(_ request: SelectRequest) async throws -> [SelectedSeries] {
        try await read(.select, SelectMessage(request))
    }

    package func streamSeries(
        _ request: SelectRequest,
        _ take: @escaping @Sendable (PackedSeries) async throws -> Void
    ) async throws {
        do {
            try await stream(request, take)
        } catch let error as CallError where error.code == .unimplemented {
            // An ingester of an earlier version refuses the method before it sends any series, so the fallback cannot
            // pass a series to `take` twice.
            try await streamList(request, take)
        }
    }

    package func read(
        _ read: ReplicaRead,
        _ take: @escaping @Sendable (ReplicaPiece) async throws -> Void
    ) async throws -> ReplicaReadEnd {
        do {
            return try await stream(read, take)
        } catch let error as CallError where error.code == .unimplemented {
            // Ingesters of earlier versions do not have this method.
            return .unsupported
        }
    }

    package func series(_ request: SelectRequest) async throws -> [Labels] {
        try await read(.series, SelectMessage(request))
    }

    package func labelNames(_ request: SelectRequest) async throws -> [String] {
        try await read(.labelNames, SelectMessage(request))
    }

    package func labelValues(_ name: String, _ request: SelectRequest) async throws -> [String] {
        try await read(.labelValues, SelectMessage(request, label: name))
    }

    package func exemplars(_ request: SelectRequest) async throws -> [SelectedExemplars] {
        try await read(.exemplars, SelectMessage(request))
    }

    package func metadata(_ request: MetadataRequest) async throws -> [SeenMetadata] {
        try await read(.metadata, SelectMessage(request))
    }

    package func storeSamples(of tenant: TenantID) async throws {
        let request = SelectRequest(tenant: tenant, matchers: [], range: .all)
        let _: [String] = try await read(.storeSamples, SelectMessage(request))
    }

    package func countedSeries(_ request: SelectRequest) async throws -> [CountedSeries] {
        do {
            return try await read(.countedSeries, SelectMessage(request))
        } catch TransportError.notSupported {
            // Fall back to listing label sets, which every version supports; only the chunk statistics are missing.
            return try await countedByLabelSets(request)
        }
    }

    package func wholeSince(_ tenant: TenantID, departure: Int64) async throws -> Int64 {
        try await wholeSince(tenant, departure: departure, among: [], forQueryFrom: .max) ?? .max
    }

    package func wholeSince(
        _ tenant: TenantID,
        departure: Int64,
        among known: [String],
        forQueryFrom start: Int64
    ) async throws -> Int64? {
        let range = TimeRange(start: departure, end: start)
        // `SelectMessage` has no field for a list of names, so send each ingester name in `known` as the value of a
        // matcher. Ingesters of earlier versions ignore these matchers.
        let names = try known.map {
            try LabelMatcher(name: "instance", operation: .equal, value: $0)
        }
        let request = SelectRequest(tenant: tenant, matchers: names, range: range)
        let answer: [String] = try await read(.wholeSince, SelectMessage(request))
        if answer.isEmpty { return nil }
        guard answer.count == 1, let time = Int64(answer[0]) else {
            throw TransportError.invalidAnswer(peer: address, cause: "\(answer) is not one time")
        }
        return time
    }

    package func newestSent(by tenant: TenantID) async throws -> Int64? {
        try await sentSamples(of: tenant).newestTime
    }

    package func sentSamples(of tenant: TenantID) async throws -> SentSamples {
        let request = SelectRequest(tenant: tenant, matchers: [], range: .all)
        do {
            return SentSamples(texts: try await read(.newestSent, SelectMessage(request)))
        } catch TransportError.notSupported {
            // Ingesters of earlier versions do not have this method.
            return .nothing(servingSince: nil)
        }
    }

    package func noteMissedWrites(of instance: String) async throws {
        let request = SelectRequest(tenant: .anonymous, matchers: [], range: .all)
        let _: [String] = try await read(.missedWrites, SelectMessage(request, label: instance))
    }

    package func exchangeSenders(_ lines: [String], of tenant: TenantID) async throws -> [String] {
        let request = SelectRequest(tenant: tenant, matchers: [], range: .all)
        return try await read(
            .senders,
            SelectMessage(request, label: lines.joined(separator: "\n"))
        )
    }

    package func ruleHeartbeats(adding own: String) async throws -> [String] {
        let request = SelectRequest(tenant: .anonymous, matchers: [], range: .all)
        return try await read(.ruleHeartbeats, SelectMessage(request, label: own))
    }

    package func logStamp(lastSeen: Int64) async throws -> Int64 {
        let request = SelectRequest(tenant: .anonymous, matchers: [], range: .all)
        do {
            let answer: [String] = try await read(
                .logStamp,
                SelectMessage(request, label: String(lastSeen))
            )
            return answer.first.flatMap { Int64($0) } ?? 0
        } catch TransportError.notSupported {
            return 0
        }
    }

    package func changes(of tenant: TenantID, in range: TimeRange) async throws -> [SampleChange] {
        let request = SelectRequest(tenant: tenant, matchers: [], range: range)
        do {
            return try await read(.changes, SelectMessage(request))
        } catch TransportError.notSupported {
            // An ingester of an earlier version records no changes.
            return []
        }
    }

    package func statistics(of tenant: TenantID?) async throws -> [TenantStatistics] {
        try await read(.statistics, SelectMessage(statisticsOf: tenant))
    }
}
