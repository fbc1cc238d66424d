public import HashRing

/// Identifies the ingester that a call is addressed to.
///
/// The address is not enough: it may have been reassigned to another ingester, even one of another cluster.
public struct IngesterIdentity: Sendable, Hashable {
    /// See `RingMember.cluster`.
    public var cluster: String
    public var instance: String
    /// See `RingMember.logID`.
    public var logID: String

    public init(cluster: String, instance: String, logID: String) {
        self.cluster = cluster
        self.instance = instance
        self.logID = logID
    }

    public init(_ member: RingMember) {
        self.init(cluster: member.cluster, instance: member.instance, logID: member.logID)
    }

    /// Returns the reason why this ingester must refuse a call that is addressed to `called`; nil if it may answer.
    ///
    /// An ingester that has not registered yet does not know its cluster. It still answers reads that carry its log ID,
    /// so that it can restart while the database is unavailable.
    public func mismatch(with called: IngesterIdentity, isWrite: Bool) -> String? {
        guard called.instance == instance else {
            return "the ingester at this address is \"\(instance)\", not \"\(called.instance)\""
        }
        guard cluster.isEmpty || called.cluster == cluster else {
            return "the ingester at this address belongs to another cluster"
        }
        guard called.logID.isEmpty || called.logID == logID else {
            return "the ingester at this address has another log than the ring says"
        }
        guard !cluster.isEmpty || !(isWrite || called.logID.isEmpty) else {
            return "the ingester at this address has not registered yet"
        }
        return nil
    }
}

/// Decides which calls of other processes an ingester may answer.
public protocol CallAdmission: Sendable {
    /// The identity of the ingester.
    var identity: IngesterIdentity { get }

    /// Checks that the ingester can answer a request completely.
    ///
    /// - Throws: If the request may select samples that the ingester has accepted but no longer has.
    func admit(_ request: SelectRequest) throws(IngesterError)
}
