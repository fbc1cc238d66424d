internal import MetricsModel

/// The labels that an operand's elements must keep because the enclosing operators depend on them.
public enum NeededLabels: Sendable, Hashable {
    case all
    /// Only these labels, sorted.
    case only([String])
    /// All except these, sorted.
    case allBut([String])

    static let none = NeededLabels.only([])
    /// The maximum number of names in a list; a longer list is replaced by ``all``.
    ///
    /// This limits the size of a plan, in which each node has its own copy of the list.
    private static let maximumNames = 256

    /// The labels that an aggregation needs from its operand.
    init(_ aggregation: Aggregation) {
        switch aggregation.operation {
        // These aggregations need all labels, because they return the operand's elements unchanged.
        case .bottomK, .topK, .limitK, .limitRatio: self = .all
        default:
            self.init(aggregation.grouping, isExcluded: aggregation.isWithout)
        }
    }

    /// The labels that an operator between vectors needs from each operand.
    static func operands(
        of node: BinaryOperation,
        needing above: NeededLabels
    ) -> (left: NeededLabels, right: NeededLabels) {
        let matching = node.matching ?? VectorMatching()
        let compared = NeededLabels(matching.labels, isExcluded: !matching.isOn)
        let one = NeededLabels(matching.labels + matching.include, isExcluded: !matching.isOn)
        switch (node.operation, matching.cardinality) {
        case (.or, _): return (.all, .all)
        case (.and, _), (.unless, _): return (compared.union(above), compared)
        // The "one" side also needs the labels that `group_left` or `group_right` copies from it.
        case (_, .manyToOne): return (compared.union(above), matching.isOn ? one : .all)
        case (_, .oneToMany): return (matching.isOn ? one : .all, compared.union(above))
        default:
            let keepsName = node.operation.isComparison && !node.returnsBool && !matching.isOn
            return (keepsName ? compared.union(.only(["__name__"])) : compared, compared)
        }
    }

    /// The labels that a call needs from its vector argument.
    init(argumentOf call: Call, needing above: NeededLabels) {
        self = call.function.definition.neededLabels ?? above
    }

    private init(_ labels: [String], isExcluded: Bool) {
        if labels.count > Self.maximumNames {
            self = .all
        } else if isExcluded {
            self = .allBut((labels + ["__name__"]).distinctByBytes())
        } else {
            self = .only(labels.distinctByBytes())
        }
    }

    /// The labels that are in this set, in `other`, or in both.
    func union(_ other: NeededLabels) -> NeededLabels {
        switch (self, other) {
        case (.all, _), (_, .all): .all
        case (.only(let left), .only(let right)):
            NeededLabels((left + right).distinctByBytes(), isExcluded: false)
        case (.allBut(let left), .allBut(let right)):
            .allBut(Self.filter(left, by: right, isMember: true))
        case (.allBut(let excluded), .only(let labels)), (.only(let labels), .allBut(let excluded)):
            .allBut(Self.filter(excluded, by: labels, isMember: false))
        }
    }

    /// The names that are in `others` if `isMember` is true, and otherwise those that are not.
    private static func filter(_ names: [String], by others: [String], isMember: Bool) -> [String] {
        let others = Set(others.map { ByteString($0) })
        return names.filter { others.contains(ByteString($0)) == isMember }
    }

    /// Compares names by their UTF-8 bytes, not by Unicode equivalence.
    public static func == (left: NeededLabels, right: NeededLabels) -> Bool {
        switch (left, right) {
        case (.all, .all): true
        case (.only(let left), .only(let right)), (.allBut(let left), .allBut(let right)):
            left.hasSameBytes(as: right)
        default: false
        }
    }

    public func hash(into hasher: inout Hasher) {
        switch self {
        case .all: break
        case .only(let names), .allBut(let names): hasher.combine(names.map { ByteString($0) })
        }
    }
}
