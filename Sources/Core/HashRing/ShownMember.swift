/// An ingester on the ring as operators see it.
public struct ShownMember: Sendable {
    public var member: RingMember
    /// Whether its last heartbeat is too old, so that it gets no writes.
    public var isSilent: Bool
    /// Why this process has no connection to the member; nil if it is connected, or has not tried to connect yet.
    public var unreachableCause: String?

    private static let unhealthy = "UNHEALTHY"

    /// All possible values of ``state``.
    public static let states = MemberState.allCases.map(\.rawValue) + [unhealthy]

    public init(_ member: RingMember, isSilent: Bool) {
        self.member = member
        self.isSilent = isSilent
    }

    var takesWrites: Bool { !isSilent && member.state.takesWrites }

    /// The state that the member has reported, or `UNHEALTHY` if it is silent.
    public var state: String { isSilent ? Self.unhealthy : member.state.rawValue }
}
