/// Something in a file that is accepted, but may not do what its author expects.
public struct ConfigurationWarning: Sendable, Equatable, CustomStringConvertible {
    /// The first place, such as `overrides.team-a.ingestion_rate`.
    public let key: String
    public let source: ValueSource
    /// Further places of the file with the same.
    public internal(set) var furtherPlaces = 0
    /// What it means here, and the line to write instead.
    public let text: String

    public var description: String {
        let more =
            switch furtherPlaces {
            case 0: ""
            case 1: " and 1 more place"
            default: " and \(furtherPlaces) more places"
            }
        return "\(key) in \(source)\(more): \(text)"
    }
}
