extension Int {
    /// Returns the number followed by `noun`, with an "s" appended unless the number is 1: `1 block`, `2 blocks`.
    package func of(_ noun: String) -> String { "\(self) \(noun)\(self == 1 ? "" : "s")" }
}
