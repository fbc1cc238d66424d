internal import ClusterInterface
internal import ConfigurationText

/// Handling of values that Cortex and Mimir accept, but whose meaning or valid range differs in Engram.
extension LimitKey {
    /// A value that a file sets under a Cortex or Mimir name.
    struct CortexValue {
        /// The value in the syntax of the configuration.
        var text: String
        /// A note about an effect that the file's author may not expect; nil if there is none.
        var note: String?
        /// What 0 means in Cortex and in Engram; nil unless the value is 0 and the two meanings differ.
        var zero: LimitDefinition.CortexZero?
    }

    /// Interprets a value as Cortex does; a value that neither Cortex nor Engram accepts is returned unchanged.
    func cortexValue(_ text: String) -> CortexValue {
        switch definition.value {
        case .number(_, let range): number(text, in: range)
        case .duration(_, let range): duration(text, in: range)
        default: CortexValue(text: text)
        }
    }

    private func number(_ text: String, in range: ClosedRange<Int>) -> CortexValue {
        // Cortex allows fractional rates.
        guard let number = WholeNumber.parse(text, roundingUp: true) else {
            return CortexValue(text: text)
        }
        if number < 0, definition.isNoneBelowZero { return CortexValue(text: "0") }
        guard number <= range.upperBound else {
            return greatest("\(range.upperBound)", insteadOf: text)
        }
        let zero = number == 0 ? definition.cortexZero : nil
        return CortexValue(
            text: "\(number)",
            note: zero.map { zero in
                let line = zero.instead.flatMap(Self.named)?.definition.externalName
                return "0 means \(zero.here) here, and \(zero.inCortex) in Cortex; for that, "
                    + (line.map { "write `\($0): true`" } ?? "delete the line")
            },
            zero: zero
        )
    }

    private func duration(_ text: String, in range: ClosedRange<Duration>) -> CortexValue {
        guard let duration = ConfigurationDuration.parse(text), duration > range.upperBound else {
            return CortexValue(text: text)
        }
        return greatest(ConfigurationDuration.format(range.upperBound), insteadOf: text)
    }

    private func greatest(_ greatest: String, insteadOf text: String) -> CortexValue {
        CortexValue(text: greatest, note: "\(text) counts as \(greatest), the greatest value here")
    }
}
