/// The result of `args`: values with the names `arg0`, `arg1` and so on.
struct TemplateArguments {
    /// The maximum nesting depth of results of `args`.
    ///
    /// The depth must be bounded, because nested results are printed and freed recursively.
    static let maximumDepth = 100

    private let values: [TemplateValue]
    private let depth: Int
    /// The approximate size in bytes of the printed values; see ``TemplateValue/size``.
    ///
    /// The same value can occur several times, so the size may double with each level of nesting. To prevent an
    /// overflow, the size is capped just above ``TemplateBudget/maximumBytes``.
    let size: Int

    init(_ values: [TemplateValue]) throws(TemplateFault) {
        var (depth, size) = (1, 5)
        for value in values {
            if case .arguments(let inner) = value { depth = max(depth, inner.depth + 1) }
            size = min(size + 8 + value.size, TemplateBudget.maximumBytes + 1)
        }
        guard depth <= Self.maximumDepth else {
            throw .calling("args", "more than \(Self.maximumDepth) levels of arguments")
        }
        (self.values, self.depth, self.size) = (values, depth, size)
    }

    var count: Int { values.count }

    /// Sorted by name, so `arg10` comes before `arg2`.
    var pairs: [(name: String, value: TemplateValue)] {
        values.enumerated().map { (name: "arg\($0)", value: $1) }.sorted { $0.name < $1.name }
    }

    subscript(name: String) -> TemplateValue {
        guard let index = Int(String(decoding: name.utf8.dropFirst(3), as: UTF8.self)),
            values.indices.contains(index), name.utf8.elementsEqual("arg\(index)".utf8)
        else { return .missing }
        return values[index]
    }
}
