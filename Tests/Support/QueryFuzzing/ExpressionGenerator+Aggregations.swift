internal import PromQL

extension ExpressionGenerator {
    mutating func aggregation(depth: Int) -> QueryTree {
        if isTop || !isComparable, chance(0.12) { return ranking(depth: depth) }
        var names = ["min", "max", "count", "group", "quantile", "count_values"]
        if allowsApproximate || !isComparable {
            names += ["sum", "sum", "sum", "avg", "avg", "stddev", "stdvar"]
        }
        if !isComparable { names += ["limitk", "limit_ratio"] }
        let name = pick(names)
        switch name {
        case "sum", "avg":
            let inner = expression(.vector, depth: depth - 1)
            return aggregation(name, nil, inner, traits: .summation)
        case "stddev", "stdvar":
            let inner = exact(.vector, depth: depth - 1)
            return aggregation(name, nil, inner, traits: [.summation, .variance])
        case "quantile":
            let quantile = parameter(["0.5", "0", "1", "0.9", "-1", "2", "NaN"])
            return aggregation(name, quantile, exact(.vector, depth: depth - 1), traits: .extreme)
        case "count_values":
            let label = QueryTree.Part.text(pick(["\"value\"", "\"job\"", "\"code\""]))
            return aggregation(name, label, exact(.vector, depth: depth - 1))
        case "limitk": return aggregation(name, count(), expression(.vector, depth: depth - 1))
        case "limit_ratio":
            let ratio = parameter(["0.5", "-0.5", "0", "1", "-1", "2"])
            return aggregation(name, ratio, expression(.vector, depth: depth - 1))
        case "min", "max":
            let inner = expression(.vector, depth: depth - 1)
            return aggregation(name, nil, inner, traits: .extreme)
        default: return aggregation(name, nil, expression(.vector, depth: depth - 1))
        }
    }

    /// Selects elements by rank.
    ///
    /// If several are equal, any of them may be selected.
    private mutating func ranking(depth: Int) -> QueryTree {
        let inner = exact(.vector, depth: depth - 1)
        return aggregation(pick(["topk", "bottomk"]), count(), inner, traits: .ranking)
    }

    private mutating func count() -> QueryTree.Part {
        var counts = ["1", "2", "3", "100", "0", "-1", "2.9"]
        if !isComparable {
            counts += ["9223372036854775807", "9223372036854774784", "-9223372036854775808"]
            counts += ["9.3e18", "NaN", "Inf", "1e18"]
        }
        return parameter(counts)
    }

    private mutating func aggregation(
        _ name: String,
        _ parameter: QueryTree.Part?,
        _ inner: QueryTree,
        traits: QueryTraits = []
    ) -> QueryTree {
        var head: [QueryTree.Part] = [.text(pick([name, name, name, name.uppercased()]))]
        let isFirst = chance(0.7)
        let clause = grouping(mostLabels: isComparable && name == "count_values" ? 2 : 3)
        if isFirst { head.append(clause) }
        head.append(.text("("))
        if let parameter { head += [comparable(parameter, beside: inner), .text(", ")] }
        head += [.child(inner), .text(")")]
        if !isFirst { head.append(clause) }
        return QueryTree(.vector, head, traits: traits)
    }

    /// Replaces a computed parameter by a number if Prometheus 2.42 would evaluate it at the wrong time.
    ///
    /// That version overlooks the parameter of an aggregation when it prepares a query with `@`.
    private func comparable(_ parameter: QueryTree.Part, beside inner: QueryTree) -> QueryTree.Part
    {
        guard isComparable, case .child(let computed) = parameter,
            computed.text.contains("@") || inner.text.contains("@")
        else { return parameter }
        return .text("1")
    }

    /// - Parameter mostLabels: The maximum number of labels in the `by` or `without` clause. With three labels,
    ///   `count_values` in Prometheus 2.42 overwrites its list of grouping labels and loses one of them.
    private mutating func grouping(mostLabels: Int) -> QueryTree.Part {
        guard chance(0.65) else { return .text("") }
        let labels = (0..<min(mostLabels, pick([0, 1, 1, 1, 2, 2, 3]))).map { _ in
            pick(Vocabulary.labels + ["__name__", "absent"])
        }
        let word = pick(["by", "by", "without"])
        let clause = " \(word) (\(labels.joined(separator: ", "))) "
        return .reducible(clause, simpler: ["", " \(word) (job) "])
    }
}
