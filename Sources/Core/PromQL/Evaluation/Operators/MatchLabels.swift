internal import MetricsModel

/// Builds the labels for the results of vector matching.
///
/// The lists of label names are prepared once for all results, so building the labels of a result needs only one
/// allocation.
struct MatchLabels {
    /// Selects the labels that are kept from the "many" side; nil unless the matching is one-to-one.
    private let projection: LabelProjection?
    private let dropsReserved: Bool
    /// The names of the labels that `group_left` or `group_right` copies from the "one" side, sorted and without
    /// duplicates.
    private let included: [[UInt8]]

    /// - Parameter dropsReserved: Whether to remove the metric name, `__type__` and `__unit__`.
    init(_ matching: VectorMatching, dropsReserved: Bool) {
        projection =
            matching.cardinality == .oneToOne
            ? LabelProjection(onlyMatching: matching) : nil
        self.dropsReserved = dropsReserved
        included = matching.include.distinctByBytes().map { Array($0.utf8) }
    }

    /// Whether two elements of the "many" side can produce results with the same labels.
    var canCollide: Bool { dropsReserved || !included.isEmpty }

    func labels(_ many: Labels, _ one: Labels) -> Labels {
        if included.isEmpty, projection == nil, !dropsReserved { return many }
        var key: [UInt8] = []
        key.reserveCapacity(many.key.count + (included.isEmpty ? 0 : 64 * included.count))
        many.key.withUnsafeBufferPointer { many in
            one.key.withUnsafeBufferPointer { one in write(many, one, to: &key) }
        }
        return Labels(unchecked: key)
    }

    private func write(
        _ many: UnsafeBufferPointer<UInt8>,
        _ one: UnsafeBufferPointer<UInt8>,
        to key: inout [UInt8]
    ) {
        var cursor = LabelCursor(many)
        var partner = LabelCursor(one)
        var begin = 0
        var next = 0
        while let (name, _) = cursor.next() {
            var isReplaced = false
            while next < included.count {
                let order = included[next].withUnsafeBufferPointer { compareBytes($0, name) }
                guard order <= 0 else { break }
                isReplaced = order == 0
                append(included[next], of: one, &partner, to: &key)
                next += 1
            }
            if !isReplaced, remains(name) { key.append(contentsOf: many[begin..<cursor.position]) }
            begin = cursor.position
        }
        for name in included[next...] { append(name, of: one, &partner, to: &key) }
    }

    private func remains(_ name: UnsafeBufferPointer<UInt8>) -> Bool {
        if dropsReserved, LabelNameSet.reserved.contains(name) { return false }
        return projection?.remains(name) ?? true
    }

    /// Copies a label of the "one" side if it exists.
    ///
    /// - Parameter partner: A cursor into the labels of the "one" side. It is advanced past all labels whose names sort
    ///   before `wanted`, and past the copied label.
    private func append(
        _ wanted: [UInt8],
        of one: UnsafeBufferPointer<UInt8>,
        _ partner: inout LabelCursor,
        to key: inout [UInt8]
    ) {
        wanted.withUnsafeBufferPointer { wanted in
            while true {
                let begin = partner
                guard let (name, _) = partner.next() else { return }
                let order = compareBytes(name, wanted)
                guard order >= 0 else { continue }
                if order == 0 {
                    key.append(contentsOf: one[begin.position..<partner.position])
                } else {
                    // The "one" side has no label named `wanted`. Move the cursor back, because a later call may have
                    // to copy the label that was just read.
                    partner = begin
                }
                return
            }
        }
    }
}
