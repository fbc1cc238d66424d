extension Labels {
    /// The name of the label that marks a series of deltas; see `docs/decisions/deltas.md`.
    package static let temporality = "__temporality__"

    package var areOfDeltas: Bool { value(of: Self.temporality) == "delta" }
}
