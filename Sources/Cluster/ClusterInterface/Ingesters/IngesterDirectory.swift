public import MetricsModel

/// Finds the ingesters that may hold recent samples.
public protocol IngesterDirectory: Sendable {
    /// All ring members that a complete answer needs, as far as this process knows.
    func readers() -> ReadSet

    /// The members that a complete answer about one tenant needs.
    func readers(of tenant: TenantID) -> ReadSet

    /// Reads the ring again if it was last read so long ago that other ingesters may have joined.
    ///
    /// Call it before querying the ingesters and the store. Otherwise the result may lack the samples of new ingesters.
    ///
    /// - Throws: ``StoreError``.
    func refresh() async throws

    /// Reads the ring again, even if it was read just now.
    ///
    /// Call it if an ingester does not respond, because the only other copy of its samples may be on an ingester that
    /// has just joined.
    ///
    /// - Throws: ``StoreError``.
    func refreshNow() async throws
}

extension IngesterDirectory {
    /// By default any ingester may hold samples of any tenant.
    public func readers(of tenant: TenantID) -> ReadSet { readers() }

    /// Does nothing by default, which suits a fixed set of ingesters.
    public func refresh() async throws {}

    /// Does nothing by default, which suits a fixed set of ingesters.
    public func refreshNow() async throws {}
}

/// The ingesters to ask, and how many of them may fail to answer.
public struct ReadSet: Sendable {
    /// An ingester to ask.
    public struct Member: Sendable {
        public var instance: String
        /// The number that identifies the ingester's failure domain; see `HashRing.failureDomain`.
        public var domain: UInt32
        public var client: any IngesterClient
        /// The ingester's zone; empty if it has none.
        public var zone = ""

        public init(instance: String, domain: UInt32, client: any IngesterClient) {
            self.instance = instance
            self.domain = domain
            self.client = client
        }
    }

    /// An ingester that cannot answer now: it is dead, or replays its log.
    public struct Missing: Sendable {
        public var instance: String
        public var domain: UInt32

        public init(instance: String, domain: UInt32) {
            self.instance = instance
            self.domain = domain
        }
    }

    public var members: [Member]
    public var missing: [Missing]
    /// The dead ingesters that are left out because other ingesters have flushed their copies of the tenant's samples.
    ///
    /// They are still on the ring, and their logs may still hold those samples.
    package var skipped: Set<String> = []
    /// The number of failure domains that may fail to answer.
    ///
    /// It is the write quorum minus one, so a query still reads at least one copy of each acknowledged sample.
    public var tolerated: Int
    /// The time since which no ingester outside this set has been on the ring, in milliseconds since the Unix epoch.
    ///
    /// In other words, it is the latest time at which a former member may have left. An ingester flushes all its
    /// samples before it leaves. The value is `Int64.min` if ingesters never leave.
    public var knownSince: Int64

    public init(
        members: [Member],
        missing: [Missing],
        tolerated: Int,
        knownSince: Int64 = .min
    ) {
        self.members = members
        self.missing = missing
        self.tolerated = tolerated
        self.knownSince = knownSince
    }

    /// All ingesters that may hold samples, whether they can answer or not.
    public var instances: Set<String> { Set(members.map(\.instance) + missing.map(\.instance)) }

    /// The read set to use until the ring has been read for the first time, when no ingester is known.
    ///
    /// With this set, no query result is complete, and the process cannot tell whether all ingesters have flushed.
    public static let unread = ReadSet(
        members: [],
        missing: [Missing(instance: "all, since the ring was not read yet", domain: 0)],
        tolerated: 0
    )

    /// A single ingester that holds all recent samples.
    public init(only instance: String, client: any IngesterClient) {
        self.init(
            members: [Member(instance: instance, domain: 0, client: client)],
            missing: [],
            tolerated: 0
        )
    }
}
