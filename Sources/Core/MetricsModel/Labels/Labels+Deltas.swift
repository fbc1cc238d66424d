extension Labels {
    /// The name of the label that marks a series of deltas; see `docs/design/deltas.md`.
    package static let temporality = "__temporality__"
    /// The name of the label that keeps the deltas of different senders apart until a query adds them up.
    package static let sender = "__sender__"

    package var areOfDeltas: Bool { value(of: Self.temporality) == "delta" }
}
