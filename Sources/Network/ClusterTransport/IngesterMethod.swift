internal import MetricsModel
internal import NIOHPACK

/// The methods of `engram.Ingester`, the same for clients and servers.
enum IngesterMethod: String, CaseIterable {
    /// Stream in both directions: ``PushMessage`` to the server, ``PushReply`` back, in any order.
    case write = "Write"
    /// Takes a ``SelectMessage`` and returns a list of series; the next methods are similar.
    case select = "Select"
    case series = "Series"
    case labelNames = "LabelNames"
    case labelValues = "LabelValues"
    case exemplars = "Exemplars"
    /// Takes a ``SelectMessage`` whose label is the metric.
    case metadata = "Metadata"
    /// Takes a ``SelectMessage`` without matchers; returns an empty list once everything is stored.
    case storeSamples = "StoreSamples"
    /// Takes a ``SelectMessage`` and returns ``SeriesPieceMessage``s; the last one is marked.
    case streamSeries = "StreamSeries"
    case countedSeries = "CountedSeries"
    /// Takes a ``SelectMessage`` without matchers, whose range starts at the departure time; returns a list with one
    /// number.
    case wholeSince = "WholeSince"
    /// Takes a ``SelectMessage`` without matchers; returns a list.
    case changes = "Changes"
    /// Takes a ``SelectMessage`` without matchers, whose label may say that it is about all tenants; returns a list.
    case statistics = "Statistics"

    private static let service = "/engram.Ingester/"

    /// Nil if there is no such method.
    init?(path: String) {
        guard path.hasPrefix(Self.service) else { return nil }
        self.init(rawValue: String(path.dropFirst(Self.service.count)))
    }

    var path: String { Self.service + rawValue }

    /// Whether a query relies on the answer to have all samples that the ingester took.
    var readsSamples: Bool {
        switch self {
        case .select, .streamSeries, .series, .labelNames, .labelValues, .exemplars, .countedSeries,
            .changes:
            true
        case .write, .metadata, .storeSamples, .statistics, .wholeSince: false
        }
    }

    /// The tenant of a read, for proxies between client and server; if present, it must equal the tenant of the
    /// message.
    static let tenantHeader = "x-scope-orgid"

    /// The headers of a read.
    ///
    /// - Parameter common: The headers of all calls.
    static func headers(of tenant: TenantID, beside common: HPACKHeaders) -> HPACKHeaders {
        var headers = common
        headers.add(name: tenantHeader, value: tenant.name)
        return headers
    }
}
