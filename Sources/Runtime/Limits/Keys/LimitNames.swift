internal import ClusterInterface

/// The spelling used to write limit and section names; the reader accepts both spellings.
package enum LimitNames: Sendable {
    /// Names as in the configuration: `ingestionRate`.
    case own
    /// Names as in Cortex: `ingestion_rate`.
    case cortex

    func name(of key: LimitKey) -> String {
        switch self {
        case .own: key.name
        case .cortex: key.definition.externalName
        }
    }

    /// - Parameter name: The name in Engram's spelling.
    func section(_ name: String) -> String {
        switch self {
        case .own: name
        case .cortex: name.replacing(/[A-Z]/) { "_" + $0.output.lowercased() }
        }
    }
}
