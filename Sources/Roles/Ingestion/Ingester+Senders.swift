public import MetricsModel
internal import Scheduling

extension Ingester {
    public func exchangeSenders(_ lines: [String], of tenant: TenantID) -> [String] {
        let seed = TenantSeed(tenant)
        return lines.compactMap { line in
            let series = Array(line.utf8.prefix { $0 != UInt8(ascii: " ") })
            let key = series.withUnsafeBytes { Fingerprint(seed: seed, key: $0) }
            let replaced = senders[key]
            senders.insert(line, size: 100 + line.utf8.count, for: key, of: tenant)
            return replaced
        }
    }
}
