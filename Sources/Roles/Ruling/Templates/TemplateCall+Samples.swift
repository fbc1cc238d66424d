internal import MetricsModel
internal import PromQL

/// Queries and their results.
extension TemplateCall {
    func samples() throws(TemplateFault) -> TemplateValue {
        switch function {
        case .query: return .samples(TemplateSampleList(try query(text(0))))
        case .first:
            guard let first = try list(0).elements.first else {
                throw fault("first() called on vector with no elements")
            }
            return .sample(first)
        case .sortByLabel:
            let name = try text(0)
            let list = try list(1)
            list.elements = try sorted(list.elements, by: name)
            return .samples(list)
        case .label: return .text(try sample(1).labels[text(0)] ?? "")
        case .strvalue: return .text(try sample(0).labels["__value__"] ?? "")
        default: return TemplateValue(try sample(0).value)
        }
    }

    private func query(_ expression: String) throws(TemplateFault) -> TemplateContext.Elements {
        switch context.answers[bytesOf: expression] {
        case nil: throw .needs(query: expression)
        case .failed(let reason)?: throw fault(reason)
        case .elements(let elements)?: return elements
        }
    }

    /// Sorts samples by the value of a label; samples with the same label value keep their order.
    private func sorted(
        _ samples: [TemplateContext.Element],
        by name: String
    ) throws(TemplateFault) -> [TemplateContext.Element] {
        try budget.spend(bytes: samples.count * (Self.costOfSorting + name.utf8.count))
        let keys = samples.map { ByteString($0.labels[name] ?? "") }
        try budget.spend(bytes: keys.reduce(0) { $0 + $1.string.utf8.count })
        return samples.indices.sorted { (keys[$0], $0) < (keys[$1], $1) }.map { samples[$0] }
    }

    private func list(_ index: Int) throws(TemplateFault) -> TemplateSampleList {
        guard case .samples(let list) = arguments[index] else {
            throw .failed(
                "wrong type for value; expected template.queryResult; got \(arguments[index].typeName)"
            )
        }
        return list
    }

    private func sample(_ index: Int) throws(TemplateFault) -> TemplateContext.Element {
        guard case .sample(let sample) = arguments[index] else {
            throw .failed(
                "wrong type for value; expected *template.sample; got \(arguments[index].typeName)"
            )
        }
        return sample
    }
}
