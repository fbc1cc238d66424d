/// The kinds of warnings that report a data loss, or that say that a loss cannot be ruled out.
///
/// Each raw value is the prefix of the warning's text. The rule evaluation recognises the warning by this prefix.
package enum LossWarning: String, CaseIterable {
    case recorded = "data loss"
    case possible = "data loss is possible"
    case unreadable = "cannot read whether samples are lost"
    case unchecked = "the result may be incomplete"

    /// The warning with its details, and with the number of the loss if it has one.
    package func text(_ details: String, number: String? = nil) -> String {
        guard let number else { return "\(rawValue): \(details)" }
        return "\(rawValue) \(number): \(details)"
    }

    /// Whether a warning of a query is of one of these kinds.
    static func matches(_ warning: String) -> Bool {
        allCases.contains { warning.hasPrefix($0.rawValue) }
    }
}
