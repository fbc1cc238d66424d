/// The operators between two operands; raw values are their text.
public enum BinaryOperator: String, CaseIterable, Sendable, Hashable {
    case add = "+"
    case subtract = "-"
    case multiply = "*"
    case divide = "/"
    case modulo = "%"
    case power = "^"
    case arcTangent = "atan2"
    case equal = "=="
    case notEqual = "!="
    case less = "<"
    case lessOrEqual = "<="
    case greater = ">"
    case greaterOrEqual = ">="
    /// Keeps the observations of a native histogram that are below the right operand.
    case trimUpper = "</"
    /// Keeps the observations of a native histogram that are above the right operand.
    case trimLower = ">/"
    case and
    case or
    case unless

    /// Whether the operator is `==`, `!=`, `<`, `<=`, `>` or `>=`, which filter elements or, with `bool`, return 0 or
    /// 1.
    public var isComparison: Bool {
        switch self {
        case .equal, .notEqual, .less, .lessOrEqual, .greater, .greaterOrEqual: true
        default: false
        }
    }

    /// Whether the operator is `and`, `or` or `unless`, which select elements only by their labels.
    public var isSetOperator: Bool {
        switch self {
        case .and, .or, .unless: true
        default: false
        }
    }
}
