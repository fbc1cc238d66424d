internal import MetricsModel

/// Bounds the memory that the rules of a group use for labels and annotations.
///
/// Each alert or recorded series may have ``ordinarySize`` bytes of labels and annotations without counting towards the
/// limit, so that a group never reaches the limit just by having many results. The bytes beyond ``ordinarySize`` are
/// called *excess*, and the limit applies to the total excess of the group.
enum LargeTexts {
    static let ordinarySize = 2048
    static let maximumExcess = 16 << 20
    /// The bytes of a label or annotation in memory, besides its name and text.
    static let sizeOfEntry = 32

    /// The amount of excess (see ``LargeTexts``) that one rule may still use, given the excess of the other rules of
    /// its group.
    struct Room: Sendable {
        private var size: Int
        /// The rule's memory budget, which limits all of its bytes and not only the excess.
        let memory: RuleMemory

        init(besides excess: Int, memory: RuleMemory = RuleMemory()) {
            size = max(0, maximumExcess - excess)
            self.memory = memory
        }

        func check(_ excess: Int) throws(RuleFault) {
            guard excess > size else { return }
            throw RuleFault(
                message: "labels and annotations are too large: beyond \(ordinarySize) bytes for "
                    + "each alert or series, a group may have \(maximumExcess) bytes"
            )
        }

        mutating func take(_ excess: Int) throws(RuleFault) {
            try check(excess)
            size -= excess
        }
    }

    static func size(name: String, text: String) -> Int {
        sizeOfEntry + name.utf8.count + text.utf8.count
    }

    static func excess(size: Int) -> Int { max(0, size - ordinarySize) }

    /// The number of bytes by which an alert's labels and annotations exceed ``ordinarySize``.
    static func excess(_ labels: Labels, _ annotations: TextMap) -> Int {
        excess(size: labels.key.count + annotations.size + sizeOfEntry * annotations.count)
    }

    /// The excess of one series that a recording rule writes, counting only the metric name and the labels that the
    /// rule sets.
    static func excess(ofRecording rule: Rule) -> Int {
        let labels = rule.labels.reduce(0) { $0 + size(name: $1.name, text: $1.text) }
        return excess(size: rule.name.utf8.count + labels)
    }

    /// The excess of a rule's whole state.
    static func excess(of rule: Rule, _ state: RuleState) -> Int {
        rule.kind == .recording
            ? state.written.count * excess(ofRecording: rule) : state.alerts.excess
    }
}
