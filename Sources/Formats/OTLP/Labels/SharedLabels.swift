/// The labels that all series of a resource, a scope or a metric have, besides the attributes of their points.
struct SharedLabels {
    struct Label {
        var name: Bytes
        var value: Bytes
        /// Whether the label replaces a point's attribute of the same name; an empty value then removes the attribute.
        var overrides: Bool
    }

    /// The labels; ``sort(budget:)`` leaves them ascending by name, with each name once.
    private(set) var labels: [Label] = []
    /// The ``WorkBudget`` cost of using all these labels once.
    private(set) var work = 0

    mutating func removeAll() {
        labels.removeAll(keepingCapacity: true)
        work = 0
    }

    /// Replaces these labels with a copy of others, reusing the existing storage.
    mutating func replace(with other: SharedLabels) {
        labels.removeAll(keepingCapacity: true)
        labels.append(contentsOf: other.labels)
        work = other.work
    }

    mutating func add(_ name: Bytes, _ value: Bytes, overrides: Bool = true) {
        labels.append(Label(name: name, value: value, overrides: overrides))
        work += WorkBudget.ofLabel + name.count + value.count
    }

    /// Adds a label that overrides an attribute of the same name; does nothing if the value is empty.
    mutating func addUnlessEmpty(_ name: StaticString, _ value: Bytes) {
        if !value.isEmpty { add(Bytes(name), value) }
    }

    /// Sorts the labels by name; if a name occurs more than once, the label that was added last wins.
    mutating func sort(budget: inout WorkBudget) throws(Fault) {
        try budget.spend(work)
        labels.sort { $0.name.order(to: $1.name) < 0 }
        var kept = 0
        for index in labels.indices {
            if kept > 0, labels[kept - 1].name.equals(labels[index].name) { kept -= 1 }
            labels[kept] = labels[index]
            kept += 1
        }
        labels.removeLast(labels.count - kept)
    }
}
