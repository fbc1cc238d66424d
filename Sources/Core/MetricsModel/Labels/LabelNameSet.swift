/// A small set of label names, such as a `by` clause.
///
/// Names are looked up as raw bytes, without copying.
public struct LabelNameSet: Sendable, Hashable {
    private let names: [[UInt8]]

    public init(_ names: some Sequence<String>) {
        self.names = names.distinctByBytes().map { Array($0.utf8) }
    }

    public static let metricName = LabelNameSet([Labels.metricName])

    public var isEmpty: Bool { names.isEmpty }

    /// The number of different names.
    var count: Int { names.count }

    /// Whether a canonical key has a label with one of these names.
    public func containsName(of key: UnsafeBufferPointer<UInt8>) -> Bool {
        var cursor = LabelCursor(key)
        guard let last = names.last else { return false }
        while let (name, _) = cursor.next() {
            if contains(name) { return true }
            // The key's labels and `names` are both sorted. Once the cursor has passed the last of `names`, no later
            // label can match.
            guard last.withUnsafeBufferPointer({ compareBytes(name, $0) < 0 }) else { break }
        }
        return false
    }

    public func contains(_ name: UnsafeBufferPointer<UInt8>) -> Bool {
        names.contains { candidate in
            candidate.count == name.count
                && candidate.withUnsafeBufferPointer { compareBytes($0, name) == 0 }
        }
    }
}
