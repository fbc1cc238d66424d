/// A readable description of how a query will be evaluated.
public struct PlanTree: Sendable {
    public let root: PlanNode
    /// The selectors that are fetched before the evaluation.
    public let fetches: [PlannedSelector]
    /// An estimate for each fetch; empty if no estimates were made.
    public var estimates: [FetchEstimate] = []

    init(_ plan: QueryPlan) {
        let builder = PlanTreeBuilder(plan)
        root = builder.node(plan.expression, over: StepGrid(plan.parameters), needing: .all)
        fetches = plan.selectors
    }

    /// Lines of text, each node indented under the one that uses it.
    public var text: String { PlanText(self).text }

    /// The approximate size in bytes of ``text``, computed without writing it.
    ///
    /// It can be a thousand times the size of the query, because each node is indented and repeats its needed labels.
    package var textSize: Int { Self.textSize(of: root, depth: 0) }

    private static func textSize(of node: PlanNode, depth: Int) -> Int {
        let namesSize =
            switch node.neededLabels {
            case .all: 0
            case .only(let names), .allBut(let names): names.reduce(0) { $0 + $1.utf8.count + 2 }
            }
        return node.children.reduce(100 + 4 * depth + node.text.utf8.count + namesSize) {
            $0 + textSize(of: $1, depth: depth + 1)
        }
    }
}

extension QueryPlan {
    /// A description of the plan.
    public var tree: PlanTree { PlanTree(self) }
}
