/// How the elements of two instant vectors are matched.
public struct VectorMatching: Sendable {
    public var cardinality: Cardinality
    /// The labels of the `on` or `ignoring` clause, in the order of the text.
    public var labels: [String]
    /// Whether only ``labels`` are compared, as with `on`.
    ///
    /// Otherwise all labels except ``labels`` and the metric name are compared.
    public var isOn: Bool
    /// The labels that are copied from the "one" side to the result by `group_left` or `group_right`.
    public var include: [String]
    /// The value of `fill_left`, which replaces a missing element of the left operand.
    ///
    /// With `group_right`, it replaces a missing element of the right operand instead.
    public var fillLeft: Double?
    /// The value of `fill_right`, which replaces a missing element of the right operand.
    ///
    /// With `group_right`, it replaces a missing element of the left operand instead.
    public var fillRight: Double?

    public init(
        cardinality: Cardinality = .oneToOne,
        labels: [String] = [],
        isOn: Bool = false,
        include: [String] = [],
        fillLeft: Double? = nil,
        fillRight: Double? = nil
    ) {
        self.cardinality = cardinality
        self.labels = labels
        self.isOn = isOn
        self.include = include
        self.fillLeft = fillLeft
        self.fillRight = fillRight
    }

    /// Whether missing elements are replaced on any side.
    public var hasFill: Bool { fillLeft != nil || fillRight != nil }

    /// How many elements of each side can match.
    ///
    /// Raw values are the names in responses of `/parse_query`.
    public enum Cardinality: String, Sendable, Hashable {
        case oneToOne = "one-to-one"
        /// `group_left`.
        case manyToOne = "many-to-one"
        /// `group_right`.
        case oneToMany = "one-to-many"
        /// Set operators.
        case manyToMany = "many-to-many"
    }
}
