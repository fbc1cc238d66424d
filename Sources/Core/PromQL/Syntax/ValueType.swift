/// The type of an expression's result.
///
/// Raw values are the names in responses of the HTTP API.
public enum ValueType: String, Sendable, Hashable {
    case scalar
    case vector
    case matrix
    case string

    /// The name in the documentation and in most error messages.
    public var documentedName: String {
        switch self {
        case .scalar: "scalar"
        case .vector: "instant vector"
        case .matrix: "range vector"
        case .string: "string"
        }
    }
}
