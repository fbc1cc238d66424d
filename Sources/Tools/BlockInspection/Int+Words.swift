extension Int {
    /// The number with a noun whose plural ends with an s: `1 block`, `2 blocks`.
    package func of(_ noun: String) -> String { "\(self) \(noun)\(self == 1 ? "" : "s")" }
}
