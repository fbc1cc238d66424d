internal import ClusterInterface
internal import MetricsModel

extension TenantStatistics: ListItem {
    static let listKind: UInt8 = 12
    /// The minimum size of an item in bytes: the size field of the tenant's name, the two series counts and the sample
    /// rate.
    static let leastSize = 28

    var encodedSize: Int { Self.leastSize + tenant.name.utf8.count }

    func write(into writer: inout RPCWriter) {
        writer.text(tenant.name)
        writer.integer(UInt64(max(0, seriesCount)))
        writer.integer(UInt64(max(0, activeSeriesCount)))
        writer.integer(sampleRate.bitPattern)
    }

    init(from reader: inout RPCReader) throws(RPCMessageError) {
        let size = try reader.integer(UInt32.self)
        let tenant = try reader.tenant(size: Int(size))
        let series = try reader.integer(UInt64.self)
        let active = try reader.integer(UInt64.self)
        guard let seriesCount = Int(exactly: series), let activeCount = Int(exactly: active) else {
            throw .invalidField("series", found: max(series, active))
        }
        self.init(
            tenant: tenant,
            seriesCount: seriesCount,
            activeSeriesCount: activeCount,
            sampleRate: Double(bitPattern: try reader.integer(UInt64.self)),
            // These statistics come from a single ingester.
            ingesterCount: 1
        )
    }
}
