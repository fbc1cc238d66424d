package import MetricsModel
internal import RemoteWrite
internal import Scheduling
internal import Synchronization

/// A series to which several senders write, so that its values jump between theirs.
package struct SharedSeries: Sendable {
    /// Takes the place of a reason among the refusals.
    package static let label = "shared_series"

    package let tenant: TenantID
    /// The labels, shortened if they are long.
    package let series: String
    /// An attribute in which the resources differ; nil if only the start timestamps do.
    package let attribute: String?
    let time: Int64

    var fault: String {
        "several senders write to this series, so its values and rates are wrong; "
            + (attribute.map { "add \($0) to limits.otelPromoteResourceAttributes" }
                ?? "give each process its own service.instance.id")
    }
}

/// Finds series whose senders take turns, or have samples of the same time; a sender that replaces another does neither.
final class SharedSeriesWatch: Sendable {
    private struct History: Sendable {
        let last: SenderSample
        /// Hashes of the recent senders, the last one at the end.
        let senders: [UInt64]
    }

    private static let maximumSenders = 32
    private static let maximumFindings = 100
    /// How long a finding is shown, in milliseconds.
    private static let shownTime: Int64 = 900_000

    private let histories: ShardedCache<Fingerprint, History>
    private let findings = Mutex<[TenantID: SharedSeries]>([:])

    init(maximumSize: Int, in ledger: MemoryLedger) {
        histories = ShardedCache(limit: maximumSize, in: ledger)
    }

    func note(_ sample: SenderSample, of tenant: TenantID, at now: Int64) -> SharedSeries? {
        let seed = TenantSeed(tenant)
        let key = Fingerprint(seed: seed, labels: sample.labels)
        let known = histories[key]
        // A retry may come from a sender that has been replaced.
        guard sample.time >= known?.last.time ?? .min else { return nil }
        var sender = UInt64(bitPattern: sample.start)
        Self.forEachAttribute(of: sample, seed) { _, hash in sender &+= hash }
        let others = (known?.senders ?? []).filter { $0 != sender }.suffix(Self.maximumSenders)
        let size = 600 + sample.labels.key.count + sample.attributes.count
        histories.insert(
            History(last: sample, senders: Array(others) + [sender]),
            size: size,
            for: key,
            of: tenant
        )
        guard let known, known.senders.last != sender,
            sample.time == known.last.time || known.senders.contains(sender)
        else { return nil }
        let found = SharedSeries(
            tenant: tenant,
            series: sample.labels.key.withUnsafeBytes { ShortText.series($0, bytes: 300) },
            attribute: Self.attribute(of: sample, notIn: known.last, seed)
                ?? Self.attribute(of: known.last, notIn: sample, seed),
            time: now
        )
        findings.withLock {
            if $0[tenant] != nil || $0.count < Self.maximumFindings { $0[tenant] = found }
        }
        return found
    }

    /// The last finding of each tenant that has a recent one.
    func recent(at now: Int64) -> [SharedSeries] {
        findings.withLock { findings in
            findings = findings.filter { now - $0.value.time < Self.shownTime }
            return Array(findings.values)
        }
    }

    private static func attribute(
        of sample: SenderSample,
        notIn other: SenderSample,
        _ seed: TenantSeed
    ) -> String? {
        var (hashes, names): (Set<UInt64>, [String]) = ([], [])
        forEachAttribute(of: other, seed) { _, hash in hashes.insert(hash) }
        forEachAttribute(of: sample, seed) { name, hash in
            if !hashes.contains(hash) { names.append(String(decoding: name, as: UTF8.self)) }
        }
        return names.first { $0.hasSuffix(".name") } ?? names.first
    }

    private static func forEachAttribute(
        of sample: SenderSample,
        _ seed: TenantSeed,
        _ body: (_ name: UnsafeBufferPointer<UInt8>, _ hash: UInt64) -> Void
    ) {
        sample.attributes.withUnsafeBufferPointer { bytes in
            var (cursor, start) = (LabelCursor(bytes), 0)
            while let (name, _) = cursor.next() {
                let pair = UnsafeBufferPointer(rebasing: bytes[start..<cursor.position])
                body(name, Fingerprint(seed: seed, key: UnsafeRawBufferPointer(pair)).low)
                start = cursor.position
            }
        }
    }
}
