internal import MetricsModel

/// The variables that are declared at a position of a template.
struct TemplateScope {
    private var names: Set<ByteString> = []
    /// The variables in the order of their declaration.
    private var order: [ByteString] = []

    init(_ names: [String]) { for name in names { declare(name) } }

    var count: Int { order.count }

    func contains(_ name: String) -> Bool { names.contains(ByteString(name)) }

    mutating func declare(_ name: String) {
        if names.insert(ByteString(name)).inserted { order.append(ByteString(name)) }
    }

    /// Removes all variables except the first `count`.
    mutating func keep(_ count: Int) {
        while order.count > count { names.remove(order.removeLast()) }
    }
}
