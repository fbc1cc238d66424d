package import ClusterInterface
internal import HashRing
package import MetricsModel

extension IngesterDirectory {
    /// Flushes a tenant's samples on every ingester that may hold some.
    ///
    /// - Parameter ring: The store from which the current ring is read, because this directory may have an outdated
    ///   copy.
    /// - Throws: If an ingester cannot be reached or does not flush, because that ingester may still hold unflushed
    ///   samples.
    package func storeSamples(of tenant: TenantID, on ring: any RingStore) async throws {
        let known = readers()
        let readers = readers(of: tenant)
        // `skipped` lists the dead ingesters that queries ignore because other ingesters have flushed the same samples.
        // Here they count as missing, because a dead ingester may come back and flush those samples again from its log.
        let missing = readers.skipped.union(readers.missing.map(\.instance))
        guard missing.isEmpty else {
            let list = missing.sorted().joined(separator: ", ")
            throw IngesterError.notAcceptingReads(state: "missing: \(list)")
        }
        for member in readers.members { try await member.client.storeSamples(of: tenant) }
        // Read the ring after the flushes, to detect ingesters that this process did not know and so has not asked to
        // flush. An ingester that joins after this read is harmless: either it is new and has no older samples, or it
        // is returning and learns on registration which deletions it has missed.
        let names = known.instances
        let unknown = try await ring.members().filter {
            $0.mayHoldSamples && !names.contains($0.instance)
        }
        guard unknown.isEmpty else {
            let list = unknown.map(\.instance).joined(separator: ", ")
            throw IngesterError.notAcceptingReads(state: "not known to this process yet: \(list)")
        }
    }
}
