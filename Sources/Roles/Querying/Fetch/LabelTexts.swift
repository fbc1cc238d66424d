internal import MetricsModel
internal import PromQL

/// Collects the values of one label, or the names of all labels.
struct LabelTexts {
    private let name: String?
    private let memory: MemoryAccount
    private var texts: Set<ByteString> = []
    private var previous = Labels.empty
    private let limit: Int
    /// Whether names or values beyond the limit were dropped.
    private(set) var isCutOff = false

    init(of name: String?, limit: Int?, in memory: MemoryAccount) {
        self.limit = limit ?? .max
        self.name = name
        self.memory = memory
    }

    mutating func add(_ labels: Labels) throws {
        guard let name else {
            // Skip a series that has the same label names as the previous series, which is the usual case.
            guard !labels.hasNames(of: exchange(&previous, with: labels)) else { return }
            for pair in labels.pairs { try add(text: pair.name) }
            return
        }
        if let value = labels.value(of: name) { try add(text: value) }
    }

    private mutating func add(text: String) throws {
        if texts.insert(ByteString(text)).inserted { try memory.charge(text.utf8.count + 64) }
        // Truncate only when the set has grown to twice the limit. Keep small sets whole, because only a complete
        // result can be cached.
        guard texts.count / 2 > max(limit, 256) else { return }
        for dropped in texts.sorted().dropFirst(limit) {
            texts.remove(dropped)
            memory.release(dropped.string.utf8.count + 64)
        }
        isCutOff = true
    }

    var sorted: [String] { texts.sorted().map(\.string) }
}

extension Labels {
    fileprivate func hasNames(of other: Labels) -> Bool {
        key.withUnsafeBufferPointer { key in
            other.key.withUnsafeBufferPointer { otherKey in
                var (own, others) = (LabelCursor(key), LabelCursor(otherKey))
                while let (name, _) = own.next() {
                    guard let next = others.next(), compareBytes(name, next.name) == 0 else {
                        return false
                    }
                }
                return others.next() == nil
            }
        }
    }
}
