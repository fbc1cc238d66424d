/// One defect of a stored block.
public struct BlockDamage: Sendable, Equatable, CustomStringConvertible {
    /// The kind of damage.
    public enum Problem: Sendable, Equatable {
        /// The bytes cannot be decoded.
        case format(BlockFormatError)
        /// Bytes are missing in the store; the associated value is the store's error message.
        case missing(String)
        /// Two parts of the block contradict each other.
        case disagreement(what: String, expected: String, found: String)
        /// The row is not sorted after the previous one.
        case rowOrder
        /// The timestamps of the row do not strictly increase, or are outside the block's range.
        case timestamps
        /// The labels of the row are not in canonical form.
        case labels
    }

    public let problem: Problem
    /// The page with the damage; nil if no single page is affected.
    public let location: BlockLocation?
    /// The number of the affected series in the block, if there is one.
    public let row: Int?

    init(_ problem: Problem, at location: BlockLocation? = nil, row: Int? = nil) {
        self.problem = problem
        self.location = location
        self.row = row
    }

    init(_ error: BlockFormatError, row: Int? = nil) {
        self.init(.format(error), at: error.location, row: row)
    }

    public var description: String {
        var text = ""
        if let location { text += "\(location): " }
        if let row { text += "row \(row): " }
        switch problem {
        case .format(let error): return text + error.problem
        case .missing(let what): return text + "bytes are missing: \(what)"
        case .disagreement(let what, let expected, let found):
            return text + "\(what) is \(found), expected \(expected)"
        case .rowOrder: return text + "the series is not sorted after the previous one"
        case .timestamps:
            return text + "timestamps do not strictly increase, or are outside of the block's range"
        case .labels: return text + "the labels are not in canonical form"
        }
    }
}
