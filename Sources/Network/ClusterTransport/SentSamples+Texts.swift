internal import ClusterInterface

/// The response of the method `NewestSent`; see `docs/reference/formats/rpc.md`.
extension SentSamples {
    init(texts: [String]) {
        if let time = texts.first.flatMap({ Int64($0) }) {
            self = .newest(time)
        } else {
            self = .nothing(servingSince: texts.dropFirst().first.flatMap { Int64($0) })
        }
    }

    /// Earlier versions read only the first text, and take one that is not a number to mean that nothing was sent.
    var texts: [String] {
        switch self {
        case .newest(let time): [String(time)]
        case .nothing(let start): start.map { ["none", String($0)] } ?? []
        }
    }
}
