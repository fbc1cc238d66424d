/// Selects some labels of a series, such as the labels of its group in an aggregation.
public struct LabelProjection: Sendable, Hashable {
    private let names: LabelNameSet
    private let keeps: Bool
    /// The label names that are always removed, even if they are among the names to keep.
    private var dropped: LabelNameSet?

    /// Keeps only the labels with the given names.
    public init(keeping names: LabelNameSet) {
        self.names = names
        keeps = true
    }

    /// Keeps all labels except those with the given names.
    public init(dropping names: LabelNameSet) {
        self.names = names
        keeps = false
    }

    /// Returns a projection that also removes the labels with the given names.
    public func after(dropping names: LabelNameSet) -> LabelProjection {
        var projection = self
        projection.dropped = names
        return projection
    }

    /// Whether a label with this name is kept.
    public func remains(_ name: UnsafeBufferPointer<UInt8>) -> Bool {
        guard names.contains(name) == keeps else { return false }
        return dropped.map { !$0.contains(name) } ?? true
    }

    /// Whether no label is kept, whatever labels a series has.
    public var isEmpty: Bool { keeps && names.isEmpty }

    /// Appends to `result` those labels of a canonical key that the projection keeps.
    public func project(_ key: UnsafeBufferPointer<UInt8>, into result: inout [UInt8]) {
        guard !isEmpty else { return }
        var cursor = LabelCursor(key)
        var begin = 0
        // Each name occurs only once in a key, so reading can stop as soon as all names to keep have been found.
        var left = keeps ? names.count : .max
        while left > 0, let (name, _) = cursor.next() {
            if names.contains(name) == keeps {
                left -= 1
                if dropped?.contains(name) != true {
                    result.append(contentsOf: key[begin..<cursor.position])
                }
            }
            begin = cursor.position
        }
    }

    /// Replaces the content of `result` by the labels that are kept, as a canonical key.
    public func project(_ labels: Labels, replacing result: inout [UInt8]) {
        result.removeAll(keepingCapacity: true)
        labels.key.withUnsafeBufferPointer { project($0, into: &result) }
    }
}
