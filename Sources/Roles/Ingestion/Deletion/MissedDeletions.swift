internal import CHashing
internal import MetricsModel

/// Records which samples of an ingester may be covered by deletions that were processed while it was away.
///
/// Blocks with such samples are marked with the number of the newest deletion that the ingester has seen, so that the
/// store applies all later deletions to them. At first the mark applies to all tenants. If the flush of a tenant fails,
/// that tenant is *stalled* and keeps marks of its own, so that the ingester can serve the other tenants.
struct MissedDeletions: Sendable {
    private struct Stall {
        /// The mark of the tenant's oldest samples.
        var seen: Int64
        /// The marks of the cuts that hold samples from before a return; nil if all samples need the mark `seen`.
        var cuts: [UInt64: Int64]?
    }

    /// The mark for all tenants; nil if there is none.
    var seenByAll: Int64?
    private var stalls: [TenantID: Stall] = [:]
    /// Whether this run has made cuts that are not in the log, so that the next run cannot restore them.
    private var hasUnloggedCuts = false

    var stalledTenants: [TenantID] { stalls.keys.sorted() }

    /// The mark of a tenant's oldest samples; nil if they need none.
    func seen(by tenant: TenantID) -> Int64? {
        [seenByAll, stalls[tenant]?.seen].compactMap(\.self).min()
    }

    /// The mark for the blocks of a cut; nil if they need none.
    func seen(by cut: UInt64, of tenant: TenantID) -> Int64? {
        guard let cuts = stalls[tenant]?.cuts else { return seen(by: tenant) }
        return [seenByAll, cuts[cut]].compactMap(\.self).min()
    }

    /// Whether all samples of a stalled tenant need a mark, including those that are in no cut yet.
    func needsCut(of tenant: TenantID) -> Bool { stalls[tenant].map { $0.cuts == nil } ?? false }

    /// Whether a stalled tenant has marked samples that are not flushed.
    func awaitsFlush(of tenant: TenantID, pendingCuts: [UInt64]) -> Bool {
        needsCut(of: tenant) || pendingCuts.contains { stalls[tenant]?.cuts?[$0] != nil }
    }

    /// Keeps the marks of the cuts that are still pending after a flush of all of the tenant's samples.
    ///
    /// - Parameter pendingCuts: nil marks all samples of the tenant.
    mutating func stall(_ tenant: TenantID, pendingCuts: [UInt64]?) {
        guard let oldest = seen(by: tenant) else { return }
        let marks = pendingCuts?.reduce(into: [UInt64: Int64]()) {
            $0[$1] = seen(by: $1, of: tenant)
        }
        stalls[tenant] = Stall(seen: oldest, cuts: marks)
    }

    /// Marks all samples of the stalled tenants, because their old samples may no longer be in the listed cuts.
    mutating func forgetCuts() { stalls = stalls.mapValues { Stall(seen: $0.seen, cuts: nil) } }

    /// Records a flush during the replay, whose cuts differ from those in the log.
    mutating func noteUnloggedCuts() {
        hasUnloggedCuts = true
        forgetCuts()
    }

    /// Ends the stall of a tenant, unless marked samples are not flushed yet.
    mutating func release(_ tenant: TenantID, pendingCuts: [UInt64]) {
        if !awaitsFlush(of: tenant, pendingCuts: pendingCuts) { stalls[tenant] = nil }
    }
}

/// The stalled tenants as text, which an ingester keeps on its disk; see `docs/design/deletions.md`.
extension MissedDeletions {
    private static let header = "version 1"

    /// nil if no tenant is stalled.
    var text: String? {
        guard !stalls.isEmpty else { return nil }
        let lines = stalls.sorted { $0.key < $1.key }.map { tenant, stall in
            let cuts = (hasUnloggedCuts ? nil : stall.cuts)?.sorted { $0.key < $1.key }.map {
                "\($0.key):\($0.value)"
            }
            return ([tenant.name, "\(stall.seen)"] + (cuts ?? ["all"])).joined(separator: "\t")
        }
        let body = ([Self.header] + lines).map { $0 + "\n" }.joined()
        let checksum = Array(body.utf8).withUnsafeBytes { engram_xxh3_64($0.baseAddress, $0.count) }
        return body + "checksum \(String(checksum, radix: 16))\n"
    }

    /// Takes over the stalled tenants of the previous run, and returns false if the text is damaged.
    mutating func load(_ text: String) -> Bool {
        stalls = [:]
        for line in text.split(separator: "\n") {
            let fields = line.split(separator: "\t")
            guard fields.count >= 2, let tenant = try? TenantID(String(fields[0])),
                let seen = Int64(fields[1]), seen >= 0
            else { continue }
            var cuts: [UInt64: Int64] = [:]
            for parts in fields.dropFirst(2).map({ $0.split(separator: ":") })
            where parts.count == 2 {
                if let cut = UInt64(parts[0]) { cuts[cut] = Int64(parts[1]).map { max(seen, $0) } }
            }
            stalls[tenant] = Stall(seen: seen, cuts: fields.dropFirst(2) == ["all"] ? nil : cuts)
        }
        // The loop skips what it cannot parse, so compare the result with the text. This also verifies the checksum.
        return self.text == text
    }
}
