/// Makes the name and the unit that a metric has in Prometheus.
struct MetricNamer: ~Copyable {
    private let strategy: TranslationStrategy
    private var words = UnitWords()
    private var text = ByteBuffer()

    init(_ strategy: TranslationStrategy) { self.strategy = strategy }

    /// Returns the Prometheus name of the metric, without `_bucket`, `_sum` or `_count`; the text is stored in `arena`.
    mutating func name(of metric: Metric, in arena: inout TextArena) throws(Fault) -> Bytes {
        text.removeAll()
        if strategy.addsSuffixes { words.read(metric.unit, escapes: strategy.escapes) }
        switch strategy {
        case .underscoreEscapingWithSuffixes: escapeWithSuffixes(metric)
        case .underscoreEscapingWithoutSuffixes: escape(metric.name)
        case .noUTF8EscapingWithSuffixes: addSuffixes(metric)
        case .noTranslation: text.append(metric.name)
        }
        let saysSomething =
            text.bytes.contains { $0 != .underscore } || text.bytes.equals(metric.name)
        guard !metric.name.isEmpty, saysSomething else { throw .refused(.invalidMetricName) }
        return arena.keep(text.bytes)
    }

    /// Returns the unit for metadata and for the label `__unit__`; the text is stored in `arena`.
    ///
    /// The unit is the same in all translation strategies.
    mutating func unit(of metric: Metric, in arena: inout TextArena) -> Bytes {
        text.removeAll()
        words.read(metric.unit, escapes: true)
        words.appendJoined(to: &text)
        return arena.keep(text.bytes)
    }

    /// The name suffix for the metric's type: `total`, `ratio` or empty.
    private static func typeWord(of metric: Metric) -> Bytes {
        if metric.isMonotonic { return Bytes("total") }
        return metric.kind == .gauge && metric.unit.equals("1") ? Bytes("ratio") : .empty
    }

    private mutating func escapeWithSuffixes(_ metric: Metric) {
        let typeWord = Self.typeWord(of: metric)
        var (main, per) = (words.main.bytes, words.per.bytes)
        if per.equals("per_") { per = .empty }
        if per.last == .underscore { per = Bytes(rebasing: per.dropLast()) }
        var rest = metric.name
        while let part = Self.nextPart(of: &rest, while: \.isInMetricName) {
            if part.equals(main) { main = .empty }
            if !part.equals(typeWord) { append(part: part) }
        }
        if !per.isEmpty, main.last == .underscore { main = Bytes(rebasing: main.dropLast()) }
        if !main.equals(typeWord) { append(part: main) }
        append(part: per)
        append(part: typeWord)
    }

    private mutating func escape(_ name: Bytes) {
        var rest = name
        while let part = Self.nextPart(of: &rest, while: { $0.isInMetricName || $0 == .underscore })
        {
            append(part: part)
        }
    }

    private mutating func addSuffixes(_ metric: Metric) {
        let typeWord = Self.typeWord(of: metric)
        let (main, per) = (words.main.bytes, words.per.bytes)
        var name = metric.name
        // If the name already ends with one of these suffixes, remove the suffix and its separator, so that all
        // suffixes are appended in the right order.
        for suffix in [typeWord, per] where !suffix.isEmpty && name.count > suffix.count + 1 {
            guard name.suffix(suffix.count).elementsEqual(suffix) else { continue }
            name = Bytes(rebasing: name.dropLast(suffix.count + 1))
        }
        text.append(name)
        if !name.suffix(main.count).elementsEqual(main) { append(part: main) }
        append(part: per)
        append(part: typeWord)
    }

    /// Appends an underscore and a part of the name.
    ///
    /// At the start of a name, the underscore is written only if the part begins with a digit.
    private mutating func append(part: Bytes) {
        guard let first = part.first else { return }
        if text.count > 0 || first.isDigit { text.append(.underscore) }
        text.append(part)
    }

    /// Returns the next run of bytes that satisfy `belongs`, and advances `rest` past it; nil if there is none.
    @inline(__always)
    private static func nextPart(of rest: inout Bytes, while belongs: (UInt8) -> Bool) -> Bytes? {
        guard let start = rest.firstIndex(where: belongs) else { return nil }
        let part = Bytes(rebasing: rest[start...].prefix(while: belongs))
        rest = Bytes(rebasing: rest[(start + part.count)...])
        return part
    }
}
