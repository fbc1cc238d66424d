/// Whole numbers as people and programs write them: `1000000`, `1e+06`, `50000.0`.
package enum WholeNumber {
    /// - Parameter roundingUp: Whether a number with a fraction is accepted and rounded up, instead of being refused.
    package static func parse(_ text: String, roundingUp: Bool = false) -> Int? {
        if let number = Int(text) { return number }
        // Check the characters first, because `Double(text)` would also accept hexadecimal numbers and words such as
        // "infinity".
        guard text.utf8.allSatisfy({ "0123456789.eE+-".utf8.contains($0) }),
            let number = Double(text)
        else { return nil }
        return Int(exactly: roundingUp ? number.rounded(.up) : number)
    }
}
