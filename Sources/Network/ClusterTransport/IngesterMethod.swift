internal import ClusterInterface
internal import MetricsModel
internal import NIOHPACK
internal import Synchronization
internal import Telemetry

/// The methods of `engram.Ingester`, the same for clients and servers.
enum IngesterMethod: String, CaseIterable {
    /// Stream in both directions: ``PushMessage`` to the server, ``PushReply`` back, in any order.
    case write = "Write"
    /// Takes a ``SelectMessage`` and returns a list of series.
    ///
    /// The next four methods also take a ``SelectMessage`` and return a list.
    case select = "Select"
    case series = "Series"
    case labelNames = "LabelNames"
    case labelValues = "LabelValues"
    case exemplars = "Exemplars"
    /// Takes a ``SelectMessage`` whose `label` field holds the metric name.
    case metadata = "Metadata"
    /// Takes a ``SelectMessage`` without matchers; returns an empty list once the tenant's samples are flushed.
    case storeSamples = "StoreSamples"
    /// Takes a ``SelectMessage`` and returns ``SeriesPieceMessage``s, the last of which has `isLast` set.
    case streamSeries = "StreamSeries"
    case countedSeries = "CountedSeries"
    /// Asks for the timestamp from which onwards the ingester has all of a tenant's samples in memory.
    ///
    /// Takes a ``SelectMessage`` that carries the arguments of
    /// ``IngesterClient/wholeSince(_:departure:among:forQueryFrom:)``:
    /// - The values of the matchers are the names of the ingesters on the caller's copy of the ring.
    /// - `range.start` is the last time at which another ingester may have left the ring.
    /// - `range.end` is the earliest timestamp that the query needs.
    ///
    /// Returns a list with at most one timestamp.
    case wholeSince = "WholeSince"
    /// Takes a ``SelectMessage`` without matchers; returns the list of changes to the tenant's samples in memory.
    case changes = "Changes"
    /// Takes a ``SelectMessage`` without matchers; returns a list of tenant statistics.
    ///
    /// A `label` of `*` asks for the statistics of all tenants.
    case statistics = "Statistics"
    /// Takes a ``SelectMessage`` without matchers; returns the timestamp of the newest sample that a client has sent.
    ///
    /// The response is a list, which is empty if the ingester knows of no such sample.
    case newestSent = "NewestSent"
    /// Takes a ``ReplicaReadMessage`` and returns ``ReplicaAnswerMessage``s.
    case read = "Read"
    /// Takes a ``SelectMessage`` whose `label` holds a rule evaluator's heartbeat; returns all recent heartbeats.
    case ruleHeartbeats = "RuleHeartbeats"
    /// Asks for the stamp of the ingester's write-ahead log, a number that increases as the log grows.
    ///
    /// Takes a ``SelectMessage`` whose `label` holds the last stamp that the caller has seen; returns a list with the
    /// current stamp. If the log has never had the stamp that the caller saw, the ingester is running on an old copy of
    /// its disk.
    case logStamp = "LogStamp"
    /// Takes a ``SelectMessage`` whose `label` names another ingester that has missed writes; returns an empty list.
    case missedWrites = "MissedWrites"
    /// Records which client currently writes each of the given series, and returns the previous records.
    ///
    /// Takes a ``SelectMessage`` whose `label` holds one line per series, with the series key and a description of the
    /// client. Returns a list of the lines that the new ones replace; see ``IngesterClient/exchangeSenders(_:of:)``.
    case senders = "Senders"

    private static let service = "/engram.Ingester/"

    /// Parses the `:path` of a call; nil if there is no such method.
    init?(path: String) {
        guard path.hasPrefix(Self.service) else { return nil }
        self.init(rawValue: String(path.dropFirst(Self.service.count)))
    }

    var path: String { Self.service + rawValue }

    /// The name of the method's trace spans on client and server, following the gRPC convention.
    var spanName: String { String(path.dropFirst()) }

    /// Whether queries assume that the method's response includes every matching sample that the ingester has accepted.
    ///
    /// An ingester refuses such a call if it may have lost some of the selected samples.
    var readsSamples: Bool {
        switch self {
        case .select, .streamSeries, .series, .labelNames, .labelValues, .exemplars, .countedSeries,
            .changes, .read:
            true
        case .write, .metadata, .storeSamples, .statistics, .wholeSince, .newestSent,
            .ruleHeartbeats, .logStamp, .missedWrites, .senders:
            false
        }
    }

    /// The header that tells proxies the tenant of a read; if present, it must equal the tenant of the message.
    static let tenantHeader = "x-scope-orgid"

    /// The header that carries ``SelectRequest/limit``; earlier versions ignore it.
    static let limitHeader = "engram-limit"

    /// The header that marks a push stream whose samples come from Engram itself, not from clients.
    static let ownWritesHeader = "engram-own-writes"
    /// The header that asks for a receipt in each push reply; the client needs the receipt to undo the write later.
    static let withdrawalsHeader = "engram-withdrawals"

    /// The headers of a read.
    ///
    /// - Parameter common: The headers of all calls.
    static func headers(
        of tenant: TenantID,
        limit: Int? = nil,
        beside common: HPACKHeaders,
        _ span: TraceSpan?
    ) -> HPACKHeaders {
        var headers = common
        headers.add(name: tenantHeader, value: tenant.name)
        if let limit { headers.add(name: limitHeader, value: "\(limit)") }
        for (name, value) in span?.headers.fields ?? [] {
            // Trace headers differ for each call, so they are not worth an entry in the HPACK table.
            headers.add(name: name.rawValue, value: value, indexing: .nonIndexable)
        }
        return headers
    }
}

/// The server's side of each method except `write`.
extension IngesterService {
    func answer(_ read: ReplicaRead, _ call: RPCCall) async throws {
        let count = Atomic<UInt64>(0)
        let end = try await ingester.read(read) { piece in
            var pieces = [piece]
            if case .texts(let texts) = piece {
                pieces = texts.pieces(ofSize: settings.pieceSize).map(ReplicaPiece.texts)
            }
            for piece in pieces {
                count.add(1, ordering: .relaxed)
                try await call.sendSoon(Payload(ReplicaAnswerMessage.piece(piece)))
            }
        }
        let last = ReplicaAnswerMessage.end(end, pieceCount: count.load(ordering: .relaxed))
        try await call.sendSoon(Payload(last))
    }

    func answer(
        _ method: IngesterMethod,
        _ message: SelectMessage,
        _ call: RPCCall
    ) async throws {
        let request = message.request
        switch method {
        case .write, .read: preconditionFailure("\(method) has a message of its own")
        case .select: try await send(try await ingester.select(request), call)
        case .streamSeries:
            let sender = SeriesSender { try await call.send($0) }
            try await ingester.streamSeries(request) { piece in
                try Task.checkCancellation()
                try await sender.send(piece)
            }
            try await sender.finish()
        case .series: try await send(try await ingester.series(request), call)
        case .labelNames: try await send(try await ingester.labelNames(request), call)
        case .labelValues:
            try await send(try await ingester.labelValues(message.label, request), call)
        case .exemplars: try await send(try await ingester.exemplars(request), call)
        case .metadata: try await send(try await ingester.metadata(message.metadataRequest), call)
        case .storeSamples: try await ingester.storeSamples(of: request.tenant)
        case .countedSeries: try await send(try await ingester.countedSeries(request), call)
        case .wholeSince:
            let time = try await ingester.wholeSince(
                request.tenant,
                departure: request.range.start,
                among: request.matchers.map(\.value),
                forQueryFrom: request.range.end
            )
            try await send(time.map { [String($0)] } ?? [], call)
        case .newestSent:
            try await send(try await ingester.sentSamples(of: request.tenant).texts, call)
        case .ruleHeartbeats:
            try await send(try await ingester.ruleHeartbeats(adding: message.label), call)
        case .senders:
            let lines = message.label.split(separator: "\n").map(String.init)
            try await send(try await ingester.exchangeSenders(lines, of: request.tenant), call)
        case .missedWrites: try await ingester.noteMissedWrites(of: message.label)
        case .logStamp:
            let stamp = try await ingester.logStamp(lastSeen: Int64(message.label) ?? 0)
            try await send([String(stamp)], call)
        case .changes:
            try await send(try await ingester.changes(of: request.tenant, in: request.range), call)
        case .statistics:
            try await send(try await ingester.statistics(of: message.statisticsTenant), call)
        }
    }
}
