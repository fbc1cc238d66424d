/// The labels of one series, sorted by name and stored as the series key.
///
/// The key has the same bytes as the labels of a protobuf `TimeSeries` in remote write. Each label is encoded as `0x0A
/// size 0x0A nameSize name 0x12 valueSize value`, with the sizes as varints. Prometheus sends labels in this form, so a
/// series can be hashed, compared and stored without converting its labels.
///
/// A label set is stored in one allocation, and reading its labels as bytes allocates nothing.
public struct Labels: Sendable, Hashable {
    /// The canonical series key.
    public let key: [UInt8]

    /// The name of the label that contains the metric name.
    public static let metricName = "__name__"

    public static let empty = Labels(unchecked: [])

    /// Wraps bytes that are known to be a canonical key.
    ///
    /// Use ``init(validating:)`` for bytes that have not been checked.
    public init(unchecked key: [UInt8]) { self.key = key }

    /// Checks that the bytes are a canonical key: well-formed, with ascending names, and without empty names or
    /// values.
    public init(validating key: [UInt8]) throws(LabelsError) {
        try key.withUnsafeBufferPointer { bytes throws(LabelsError) in try Self.validate(bytes) }
        self.key = key
    }

    /// Sorts and encodes (name, value) pairs.
    ///
    /// If a name occurs more than once, its last value is used. If that value is empty, the label is omitted.
    public init(_ pairs: some Sequence<(String, String)>) {
        var builder = LabelsBuilder()
        for (name, value) in pairs { builder.set(name, value) }
        self = builder.build()
    }

    public var isEmpty: Bool { key.isEmpty }

    public var count: Int {
        var count = 0
        visitLabels { _, _ in count += 1 }
        return count
    }

    /// Calls the body with the bytes of each label, in order of name.
    @inlinable
    public func visitLabels(
        _ body: (_ name: UnsafeBufferPointer<UInt8>, _ value: UnsafeBufferPointer<UInt8>) -> Void
    ) {
        key.withUnsafeBufferPointer { bytes in
            var cursor = LabelCursor(bytes)
            while let (name, value) = cursor.next() { body(name, value) }
        }
    }

    /// The value of a label; nil if it is absent.
    public func value(of name: String) -> String? {
        withValue(of: name) { $0.isEmpty ? nil : String(decoding: $0, as: UTF8.self) }
    }

    /// Calls the body with the bytes of a label's value, which is empty if the label is absent.
    public func withValue<Result>(
        of name: String,
        _ body: (UnsafeBufferPointer<UInt8>) -> Result
    ) -> Result {
        var name = name
        return name.withUTF8 { wanted in
            key.withUnsafeBufferPointer { bytes in
                var cursor = LabelCursor(bytes)
                while let (found, value) = cursor.next() {
                    if compareBytes(found, wanted) == 0 { return body(value) }
                }
                return body(UnsafeBufferPointer(start: nil, count: 0))
            }
        }
    }

    /// The value of `__name__`; empty if it is absent.
    public var name: String { value(of: Self.metricName) ?? "" }

    /// The labels as strings, in order of name.
    public var pairs: [(name: String, value: String)] {
        var pairs: [(name: String, value: String)] = []
        visitLabels { name, value in
            pairs.append(
                (String(decoding: name, as: UTF8.self), String(decoding: value, as: UTF8.self))
            )
        }
        return pairs
    }

    /// The labels whose names are in the set.
    public func keeping(_ names: LabelNameSet) -> Labels { filtered { names.contains($0) } }

    /// The labels whose names are not in the set.
    public func dropping(_ names: LabelNameSet) -> Labels { filtered { !names.contains($0) } }

    /// Returns these labels with the label `name` added or replaced.
    ///
    /// An empty value removes the label.
    public func setting(_ name: String, to value: String) -> Labels {
        var name = name
        var value = value
        return name.withUTF8 { name in
            value.withUTF8 { value in
                var result: [UInt8] = []
                let added = SeriesKey.size(nameCount: name.count, valueCount: value.count)
                result.reserveCapacity(key.count + added)
                key.withUnsafeBufferPointer {
                    SeriesKey.copy($0, setting: name, to: value, behind: &result)
                }
                return Labels(unchecked: result)
            }
        }
    }

    private func filtered(_ keep: (UnsafeBufferPointer<UInt8>) -> Bool) -> Labels {
        let kept = [UInt8](unsafeUninitializedCapacity: key.count) { target, count in
            key.withUnsafeBufferPointer { bytes in
                var cursor = LabelCursor(bytes)
                var begin = cursor.position
                while let (name, _) = cursor.next() {
                    if keep(name) {
                        for index in begin..<cursor.position {
                            target[count] = bytes[index]
                            count += 1
                        }
                    }
                    begin = cursor.position
                }
            }
        }
        return Labels(unchecked: kept)
    }

    /// Checks that bytes are a canonical key, see ``init(validating:)``.
    ///
    /// Copies nothing.
    public static func validate(_ bytes: UnsafeBufferPointer<UInt8>) throws(LabelsError) {
        var cursor = LabelCursor(bytes)
        var previous: UnsafeBufferPointer<UInt8>?
        while cursor.position < bytes.count {
            let offset = cursor.position
            guard let (name, value) = cursor.next() else { throw .malformed(offset: offset) }
            guard !name.isEmpty else { throw .emptyName(offset: offset) }
            guard !value.isEmpty else {
                throw .emptyValue(name: String(decoding: name, as: UTF8.self))
            }
            if let previous {
                let order = compareBytes(previous, name)
                guard order != 0 else {
                    throw .duplicateName(String(decoding: name, as: UTF8.self))
                }
                guard order < 0 else { throw .notSorted(String(decoding: name, as: UTF8.self)) }
            }
            previous = name
        }
    }
}

extension Labels: CustomStringConvertible {
    /// The form that Prometheus uses in messages: `{__name__="up", job="a"}`.
    public var description: String {
        "{" + pairs.map { "\($0.name)=\"\($0.value)\"" }.joined(separator: ", ") + "}"
    }
}

extension Labels: ExpressibleByDictionaryLiteral {
    public init(dictionaryLiteral elements: (String, String)...) { self.init(elements) }
}

/// Why bytes are not a canonical series key.
public enum LabelsError: Error, Equatable {
    case malformed(offset: Int)
    case emptyName(offset: Int)
    case emptyValue(name: String)
    case duplicateName(String)
    case notSorted(String)
}
