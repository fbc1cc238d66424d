internal import ClusterInterface
internal import Ingestion

/// An ingester behind its server, which refuses calls as `ClusterTransport` does.
struct ServedIngester: Sendable {
    let ingester: Ingester
    let admission: any CallAdmission
    let plantedBug: PlantedBug?

    /// Returns the ingester, or throws if its server would refuse the call.
    ///
    /// - Parameter read: The samples that the response depends on, for example in a read of samples or label names; nil
    ///   if the call needs no such check. The call is refused if the ingester may have lost any of these samples.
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
