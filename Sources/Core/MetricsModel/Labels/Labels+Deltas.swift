extension Labels {
    /// The name of the label that marks a series of deltas; see `docs/design/deltas.md`.
    package static let temporality = "__temporality__"
    /// The name of the label that gives each sender of deltas its own series.
    ///
    /// Queries add up the series that differ only in this label.
    package static let sender = "__sender__"

    package var areOfDeltas: Bool { value(of: Self.temporality) == "delta" }
}
