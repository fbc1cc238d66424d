internal import ClusterInterface
internal import Ingestion

/// An ingester behind its server, which refuses calls as `ClusterTransport` does.
struct ServedIngester: Sendable {
    let ingester: Ingester
    let admission: any CallAdmission
    let plantedBug: PlantedBug?

    /// - Parameter read: What the call selects, if a query relies on the answer to have all samples.
    func admitting(
        _ called: IngesterIdentity,
        isWrite: Bool,
        read: SelectRequest?
    ) throws -> Ingester {
        if plantedBug != .calleeNotChecked,
            let mismatch = admission.identity.mismatch(with: called, isWrite: isWrite)
        {
            throw IngesterError.invalidRequest(mismatch)
        }
        if let read, plantedBug != .newDiskVouches { try admission.admit(read) }
        return ingester
    }
}
