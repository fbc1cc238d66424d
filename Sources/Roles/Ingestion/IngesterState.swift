/// The state of an ingester, which decides what it accepts.
public enum IngesterState: Sendable, Equatable {
    /// The ingester replays its log, and accepts nothing.
    case starting
    /// The ingester replays its log, and accepts writes.
    case replaying
    case active
    /// The ingester accepts reads only.
    case readOnly
    /// The ingester flushes and leaves; it accepts reads only.
    case leaving

    init() { self = .starting }

    /// Creates the state that accepts the given kinds of requests.
    public init(takesReads: Bool, takesWrites: Bool) {
        self =
            switch (takesReads, takesWrites) {
            case (true, true): .active
            case (true, false): .readOnly
            case (false, true): .replaying
            case (false, false): .starting
            }
    }

    public var takesWrites: Bool { self == .active || self == .replaying }

    /// Whether the ingester accepts reads.
    ///
    /// This is false during the replay, because the heads are incomplete and a response would lack samples. Flushes and
    /// log trimming also check this property, because incomplete heads cannot tell which log segments they still need.
    public var takesReads: Bool { self != .starting && self != .replaying }

    public var name: String {
        switch self {
        case .starting: "starting"
        case .replaying: "replaying its log"
        case .active: "active"
        case .readOnly: "read only"
        case .leaving: "leaving"
        }
    }
}
