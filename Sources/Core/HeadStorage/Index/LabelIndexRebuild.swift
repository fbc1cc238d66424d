internal import MetricsModel

/// A new label index under construction, which will contain only the live series of the current index.
///
/// It is built a few series at a time while the current index is in use. Series that are added or removed meanwhile are
/// taken into account.
struct LabelIndexRebuild: ~Copyable {
    private var fresh = LabelIndex()
    /// The serial in the old index at which copying continues.
    ///
    /// A serial is the sequence number that a ``LabelIndex`` gives to a series when the series is added.
    private var next: UInt32 = 0
    /// The serial of each series in the new index, by series number.
    private var serials: [UInt32] = []

    private static let none = UInt32.max

    init() {}

    /// Approximate number of bytes allocated.
    var size: Int { fresh.size + serials.capacity * 4 }

    /// Looks at the next `limit` serials of the old index, and copies the live series among them to the new index.
    ///
    /// - Returns: Whether the old index has more serials to look at.
    mutating func advance(over old: borrowing LabelIndex, limit: Int) -> Bool {
        let end = UInt32(Int(next) + min(limit, old.serialCount - Int(next)))
        while next < end {
            if let number = old.number(of: next) { copy(next, number, from: old) }
            next += 1
        }
        return Int(next) < old.serialCount
    }

    /// Removes a series from the new index, because it was removed from the old index.
    mutating func remove(_ serial: UInt32, number: UInt32) {
        // The series has not been copied yet, so the new index has nothing to remove.
        guard serial < next else { return }
        fresh.remove(serials[Int(number)])
        serials[Int(number)] = Self.none
    }

    /// Returns the new index; call it only when there is nothing left to copy.
    ///
    /// - Parameter moved: Called with the number and the new serial of each series.
    consuming func finish(
        moved: (_ number: UInt32, _ serial: UInt32) -> Void
    ) -> LabelIndex {
        for (number, serial) in serials.enumerated() where serial != Self.none {
            moved(UInt32(number), serial)
        }
        return fresh
    }

    private mutating func copy(_ serial: UInt32, _ number: UInt32, from old: borrowing LabelIndex) {
        let key = old.labels(of: serial).key
        let added = key.withUnsafeBufferPointer { try? fresh.add(key: $0, number: number) }
        guard let added else { preconditionFailure("a smaller index has less room") }
        while serials.count <= Int(number) { serials.append(Self.none) }
        serials[Int(number)] = added
    }
}
