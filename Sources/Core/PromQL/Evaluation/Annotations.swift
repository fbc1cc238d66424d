internal import MetricsModel

/// The annotations of one evaluation.
///
/// Annotations with the same text are merged, wherever in the query they come from.
struct Annotations: Sendable {
    /// The maximum number of annotations that are kept.
    ///
    /// The limit is needed because a query whose arguments change from step to step can cause any number of them.
    static let capacity = 1000

    private var order: [Annotation] = []
    private var occurrences: [Annotation: Occurrences] = [:]

    var isEmpty: Bool { order.isEmpty }

    /// Adds an annotation.
    ///
    /// - Parameters:
    ///   - place: A range of the query text. Its start is the position that the message shows. Its end is the end of
    ///     the operation that caused the annotation; see ``SourceRange/pointing(to:)``.
    ///   - fix: The details for ``Annotation/Kind/forcedMonotonicity``.
    mutating func add(_ annotation: Annotation, at place: SourceRange, fix: MonotonicityFix? = nil)
    {
        add(annotation, Occurrences(place: place, fix: fix))
    }

    /// Converts the notes of a histogram computation to annotations, and adds them.
    mutating func add(_ notes: HistogramNotes, metricName: String = "", at place: SourceRange) {
        guard !notes.isEmpty else { return }
        for annotation in notes.annotations(metricName: metricName) { add(annotation, at: place) }
    }

    /// Adds the annotations of another part of the same evaluation.
    mutating func add(_ other: Annotations) {
        for annotation in other.order {
            if let more = other.occurrences[annotation] { add(annotation, more) }
        }
    }

    private mutating func add(_ annotation: Annotation, _ more: Occurrences) {
        if occurrences[annotation]?.add(more, keepsFirstPlace: annotation.hasDetails) != nil {
            return
        }
        guard order.count < Self.capacity else { return }
        order.append(annotation)
        occurrences[annotation] = more
    }

    func warnings(in text: String) -> [String] { texts(in: text, areWarnings: true) }

    func infos(in text: String) -> [String] { texts(in: text, areWarnings: false) }

    private func texts(in query: String, areWarnings: Bool) -> [String] {
        let bytes = Array(query.utf8)
        return order.filter { $0.isWarning == areWarnings }.map { annotation in
            guard let found = occurrences[annotation] else { return annotation.text }
            let details = annotation.hasDetails ? found.details : ""
            return annotation.text + details + Self.place(found.place.start, in: bytes)
        }
    }

    /// Formats a position as ` (line:column)`; both numbers start at 1, and columns count bytes.
    private static func place(_ position: Int, in text: [UInt8]) -> String {
        let before = text.prefix(position)
        let line = before.count { $0 == UInt8(ascii: "\n") } + 1
        let lineStart = before.lastIndex(of: UInt8(ascii: "\n")).map { $0 + 1 } ?? 0
        return " (\(line):\(position - lineStart + 1))"
    }
}

extension Annotations: PartCodable {
    /// The annotations as another querier would receive them from ``write(to:)``.
    ///
    /// In this form they compare equal to annotations that were received from another querier.
    var told: Annotations {
        var told = Annotations()
        for annotation in order {
            if let found = occurrences[annotation] { told.add(annotation.told, found) }
        }
        return told
    }

    /// - Precondition: No annotation has a ``MonotonicityFix``.
    func write(to writer: inout PartWriter) {
        writer.value(order.map(\.body))
        for annotation in order {
            writer.value(annotation.isWarning)
            writer.value(annotation.hasDetails)
            writer.value(occurrences[annotation]?.place)
            writer.number(Int32(clamping: occurrences[annotation]?.count ?? 1))
        }
    }

    init(from reader: inout PartReader) throws(PartError) {
        for body in try reader.value() as [String] {
            let kind = Annotation.Kind.told(
                ByteString(body),
                isWarning: try reader.value(),
                hasDetails: try reader.value()
            )
            guard let place = try reader.value() as SourceRange? else { throw .invalid("place") }
            add(
                Annotation(kind),
                Occurrences(place: place, count: Int(try reader.number() as Int32))
            )
        }
    }
}

extension Annotation {
    fileprivate var told: Annotation {
        Annotation(.told(ByteString(body), isWarning: isWarning, hasDetails: hasDetails))
    }

    /// Whether the message includes a count of all occurrences.
    fileprivate var hasDetails: Bool {
        if case .told(_, _, let hasDetails) = kind { return hasDetails }
        return kind == .forcedMonotonicity || kind == .overlappingStartTime
    }
}

/// Where and how often an annotation occurred.
private struct Occurrences {
    /// The position in the query of the occurrence that the message points to.
    var place: SourceRange
    var count = 1
    var fix: MonotonicityFix?

    /// - Parameter keepsFirstPlace: Whether the message points to the occurrence that is evaluated first. If false, it
    ///   points to the occurrence that is evaluated last.
    mutating func add(_ other: Occurrences, keepsFirstPlace: Bool) {
        if other.place.isEvaluated(before: place) == keepsFirstPlace { place = other.place }
        count += other.count
        fix = fix.map { fix in other.fix.map(fix.merged) ?? fix } ?? other.fix
    }

    var details: String {
        if let fix { return fix.text(count: count) }
        return count > 1 ? " (\(count) occurrences)" : ""
    }
}

extension SourceRange {
    /// Returns the source range for an annotation about one of this operation's operands: from the start of `operand`
    /// to the end of the operation.
    ///
    /// Parentheses around the operand are ignored. If the operand is a subquery, the range begins at the start of the
    /// query, because the result of a subquery has no position in the query text.
    func pointing(to operand: Expression) -> SourceRange {
        let operand = operand.withoutParentheses
        if case .subquery = operand { return SourceRange(start: 0, end: end) }
        return SourceRange(start: operand.sourceRange.start, end: end)
    }

    /// Whether the operation at this position is evaluated before the operation at `other`.
    ///
    /// Operands are evaluated before their operation, and the left operand before the right one.
    fileprivate func isEvaluated(before other: SourceRange) -> Bool {
        end == other.end ? start > other.start : end < other.end
    }
}
