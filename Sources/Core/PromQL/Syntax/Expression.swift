/// A node in the syntax tree of a PromQL query.
///
/// In a tree from ``Parser``, all types and arguments are correct. It is at most ``Parser/maximumDepth`` nodes
/// deep, so recursive walks need no limit of their own.
public indirect enum Expression: Sendable {
    case number(NumberLiteral)
    case string(StringLiteral)
    case vectorSelector(VectorSelector)
    case matrixSelector(MatrixSelector)
    case subquery(Subquery)
    case call(Call)
    case aggregation(Aggregation)
    case binary(BinaryOperation)
    case unary(UnaryOperation)
    case parenthesized(Parenthesized)

    /// The position of the expression in the text; annotations refer to its start.
    public var sourceRange: SourceRange {
        switch self {
        case .number(let node): node.sourceRange
        case .string(let node): node.sourceRange
        case .vectorSelector(let node): node.sourceRange
        case .matrixSelector(let node): node.sourceRange
        case .subquery(let node): node.sourceRange
        case .call(let node): node.sourceRange
        case .aggregation(let node): node.sourceRange
        case .binary(let node): node.sourceRange
        case .unary(let node): node.sourceRange
        case .parenthesized(let node): node.sourceRange
        }
    }

    /// The type of the result.
    ///
    /// For unary signs and parentheses it is that of their operand.
    public var valueType: ValueType {
        switch self {
        case .number: .scalar
        case .string: .string
        case .vectorSelector, .aggregation: .vector
        case .matrixSelector, .subquery: .matrix
        case .call(let node): node.function.signature.returnType
        case .binary(let node): node.valueType
        case .unary(let node): node.operand.valueType
        case .parenthesized(let node): node.expression.valueType
        }
    }
}
